package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the connections of a pool that cannot route. They are all alike, so once one has joined a held
 * transaction, later work can join without borrowing. Otherwise requests that wait for the transaction's locks could take
 * all connections and starve it. Thread-safe.
 */
final class DirectPool {

    private final Map<TransactionId, Join> joins = new ConcurrentHashMap<>();
    private volatile int sizeLimit;
    private volatile @Nullable Modes modes;
    private volatile int isolation = Connection.TRANSACTION_READ_COMMITTED;

    private record Modes(boolean autoCommit, boolean readOnly) {}

    /** Where an unchanged connection of the pool has joined a transaction. */
    record Join(TransactionId transaction, Location.Found location, SessionProfile profile, SqlRules rules) {

        boolean isHeld() {
            return location.held().holds(transaction);
        }
    }

    /** Records the modes of the first connection, before the application can change them. */
    void onBorrow(Connection connection, BranchEnlistment enlistment) throws SQLException {
        if (modes == null) {
            modes = new Modes(
                    connection.getAutoCommit(), enlistment.driver(connection).isReadOnly(connection));
        }
    }

    boolean isAutoCommit() {
        Modes known = modes;
        return known == null || known.autoCommit();
    }

    boolean isReadOnly() {
        Modes known = modes;
        return known != null && known.readOnly();
    }

    /** Returns the default level, which is known from the first join on. */
    int isolation() {
        return isolation;
    }

    void recordIsolation(int level) {
        isolation = level;
    }

    /** Removes the transactions that have ended whenever the entries have doubled, which takes constant time on average. */
    void record(Join join) {
        if (!isReadOnly() && joins.put(join.transaction(), join) == null && joins.size() > sizeLimit) {
            joins.values().removeIf(other -> !other.isHeld());
            sizeLimit = 2 * joins.size();
        }
    }

    Optional<Join> findJoin(TransactionId transaction) {
        return Optional.ofNullable(joins.get(transaction)).filter(Join::isHeld);
    }
}
