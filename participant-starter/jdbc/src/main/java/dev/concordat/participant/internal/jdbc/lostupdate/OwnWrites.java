package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Overwrite;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The statements of one kind that a caller has sent in one transaction, and that may have changed rows. Thread-safe. */
final class OwnWrites {

    private static final int MAX_KEYS = 10_000;

    private final Kind kind;
    private final Map<String, TransactionTrace.Moment> keys = new HashMap<>();
    private boolean knowsAllKeys = true;
    private TransactionTrace.Moment lastAt;

    /** {@code assigned} is null unless the statements are plain updates. */
    record Kind(
            TransactionTrace transaction,
            ParsedSql.Effect effect,
            Set<Name> tables,
            Set<String> functions,
            List<String> keyColumns,
            @Nullable Set<String> assigned) {

        static Kind of(ParsedSql sql, TransactionTrace transaction) {
            Overwrite overwrite = sql.overwrite();
            return new Kind(
                    transaction,
                    sql.effect(),
                    sql.written(),
                    sql.functions(),
                    overwrite == null ? List.of() : overwrite.keyColumns(),
                    overwrite == null || overwrite.isDelete() || overwrite.mayInsert()
                            ? null
                            : overwrite.assignedColumns());
        }

        boolean changes(Name table) {
            return effect == ParsedSql.Effect.CHANGE && names(table);
        }

        boolean names(Name table) {
            return tables.stream().anyMatch(each -> each.value().equals(table.value()));
        }
    }

    OwnWrites(Kind kind, TransactionTrace.Moment at) {
        this.kind = kind;
        this.lastAt = at;
    }

    Kind kind() {
        return kind;
    }

    synchronized TransactionTrace.Moment lastAt() {
        return lastAt;
    }

    /** Returns the number of new keys. {@code targets} is null if the changed rows are unknown. */
    synchronized int add(TransactionTrace.Moment at, @Nullable List<Target> targets) {
        int before = keys.size();
        lastAt = at;
        knowsAllKeys &= targets != null;
        for (Target target : targets == null ? List.<Target>of() : targets) {
            String key = target.looseKey(kind.keyColumns());
            // An upsert may have matched another row, through another unique index.
            if (key == null || keys.size() == MAX_KEYS || target.statement().mayInsert()) {
                knowsAllKeys = false;
            } else {
                keys.put(key, at);
            }
        }
        return keys.size() - before;
    }

    /** Returns when one of the statements last wrote the target's rows; null if none is known to have. */
    synchronized TransactionTrace.@Nullable Moment writeOf(Target target) {
        return kind.changes(target.table()) ? keys.get(target.looseKey(kind.keyColumns())) : null;
    }

    boolean assigns(String column) {
        return kind.assigned() != null && kind.assigned().contains(column);
    }

    /** Whether the statements themselves, without their triggers, may have changed the target's rows. */
    synchronized boolean mayHaveWritten(Target target) {
        String key = target.looseKey(kind.keyColumns());
        return kind.changes(target.table()) && (!knowsAllKeys || key == null || keys.containsKey(key));
    }
}
