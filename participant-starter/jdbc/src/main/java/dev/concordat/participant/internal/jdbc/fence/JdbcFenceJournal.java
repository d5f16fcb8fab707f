package dev.concordat.participant.internal.jdbc.fence;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcOperations;

/**
 * Accesses the fence rows that prove the outcomes of this participant's branches. A visible row never changes. Work
 * rows are not written here, because they are part of the branch's own transaction. Thread-safe.
 */
public final class JdbcFenceJournal {

    private final JdbcOperations jdbc;
    private final DialectPart<FenceStore> fence;
    private final Gid.Owner owner;
    private final Duration lockTimeout;

    /** The connections of {@code phaseTwo} must never be bound to a branch. */
    public JdbcFenceJournal(DataSource phaseTwo, Gid.Owner owner, Duration lockTimeout) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
        this.fence = new DialectPart<>(phaseTwo, Dialect::fence);
        this.owner = owner;
        this.lockTimeout = lockTimeout;
    }

    /** Returns the kind of the visible row. Empty proves nothing: the branch may be in flight or prepared. */
    public Optional<FenceKind> find(BranchKey key) {
        return jdbc
                .query(fence.get().table().selectKind(owner, key), (row, number) -> kind(row.getString("kind")))
                .stream()
                .findFirst();
    }

    /** Like {@link #find}, for several branches in one query. Absence from the result proves nothing. */
    public Map<BranchKey, FenceKind> findAll(Collection<BranchKey> keys) {
        Map<BranchKey, FenceKind> found = new LinkedHashMap<>();
        if (keys.isEmpty()) {
            return found;
        }
        Set<TransactionId> transactions =
                keys.stream().map(BranchKey::transaction).collect(Collectors.toCollection(LinkedHashSet::new));
        // The table's key lacks the cluster.
        Map<BranchKey, FenceKind> rows = new LinkedHashMap<>();
        jdbc.query(fence.get().table().selectByTransactions(owner, transactions), row -> {
            rows.put(
                    new BranchKey(
                            TransactionId.parse(row.getString("transaction_id")),
                            new BranchId(row.getString("branch")),
                            null),
                    kind(row.getString("kind")));
        });
        keys.forEach(key -> Optional.ofNullable(rows.get(new BranchKey(key.transaction(), key.branch(), null)))
                .ifPresent(kind -> found.put(key, kind)));
        return found;
    }

    private static FenceKind kind(String text) {
        return FenceKind.valueOf(text.toUpperCase(Locale.ROOT));
    }

    /**
     * Writes a tombstone, which makes late work of the branch fail. Durable on return.
     *
     * @return false if an in-flight or prepared transaction holds the key, or a row already exists; the caller must
     *     then read the evidence again
     */
    public boolean writeTombstone(BranchKey key) {
        return fence.get().insertTombstone(owner, key, lockTimeout);
    }
}
