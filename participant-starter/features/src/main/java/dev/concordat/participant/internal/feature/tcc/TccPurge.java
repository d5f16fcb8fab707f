package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.purge.BranchRows;
import dev.concordat.participant.internal.jdbc.purge.BranchRows.Branch;
import dev.concordat.participant.internal.jdbc.purge.PurgedTable;
import dev.concordat.protocol.ParticipantName;
import java.util.List;
import java.util.Set;

/**
 * The TCC records of one participant. A closed record is deleted once its fence row is gone, which happens only after the
 * coordinators have forgotten its transaction.
 */
final class TccPurge implements PurgedTable<Branch> {

    private static final String PURGEABLE = "purgeable";

    private final TccDatabase database;
    private final ParticipantName participant;

    TccPurge(TccDatabase database, ParticipantName participant) {
        this.database = database;
        this.participant = participant;
    }

    /** A record is not overdue while it is open, or while its fence row is within the retention. */
    @Override
    public List<Row<Branch>> read(Cursor from, int limit) {
        // A database that no method uses may be read-only, such as a replica.
        if (!database.isUsed() || !database.isSupported()) {
            return List.of();
        }
        TccStore store = database.store();
        // A scalar subquery, because PostgreSQL may execute EXISTS by hashing the whole fence table.
        String fenceAge = "(select " + store.sql().ageMillis("f.created_at") + " from " + store.fence
                + " f where f.transaction_id = t.transaction_id and f.branch = t.branch and f.participant = t.participant)";
        String age = "case when " + TccStore.OPEN + " then 0 else coalesce(" + fenceAge + ", "
                + store.sql().ageMillis("t.created_at") + ") end";
        String detail = "case when " + TccStore.OPEN + " or " + fenceAge + " is not null then 'needed' else '"
                + PURGEABLE + "' end";
        return database.inStoreTransaction(Wait.MAINTENANCE, status -> rows().read(from, limit, age, detail));
    }

    @Override
    public Set<Branch> delete(List<Branch> expired) {
        List<Branch> keys =
                expired.stream().filter(key -> key.detail().equals(PURGEABLE)).toList();
        return keys.isEmpty()
                ? Set.of()
                : database.inStoreTransaction(Wait.MAINTENANCE, status -> {
                    rows().delete(keys, "not " + TccStore.OPEN);
                    return Set.copyOf(keys);
                });
    }

    private BranchRows rows() {
        return new BranchRows(
                database.dataSource(),
                database.store().sql(),
                database.store().table,
                participant,
                Wait.MAINTENANCE.serverSeconds());
    }
}
