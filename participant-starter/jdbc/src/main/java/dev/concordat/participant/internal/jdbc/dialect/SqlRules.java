package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Inspects the SQL texts of one product. Thread-safe. */
public interface SqlRules {

    SqlTraits traits(String sql);

    /**
     * Rejects an auto-commit statement that would take effect immediately although the session is read-only.
     *
     * @param databases supplies the service's databases, for rules that depend on their catalogs
     * @throws BranchRefusedException with the reason and a remedy
     */
    void checkAutoCommit(TransactionId transaction, String sql, Supplier<List<BranchStore>> databases);

    /**
     * Whether the SQL seems to be a query that leaves nothing behind for the rest of its transaction, such as a lock. A
     * function that it calls still may.
     */
    boolean isPlainQuery(String sql, Supplier<List<BranchStore>> databases);

    /** Whether the SQL may make a read-only transaction writable, or end it and write in the next one. */
    boolean mayLeaveReadOnlyTransaction(String sql);

    /** Whether the SQL only sets the characteristics of the next transaction, and so must precede the branch. */
    default boolean precedesTransaction(String sql) {
        return false;
    }

    /** Whether the SQL may take a lock that belongs to the session, and so outlives its transaction. */
    boolean mayTakeSessionLock(String sql, Supplier<List<BranchStore>> databases);

    /** Returns the statement that releases all such locks of a session. */
    String releaseSessionLocks();

    /** Whether the SQL may take a lock that read-only mode allows, and that ends with its transaction. */
    default boolean mayTakeAdvisoryLock(String sql, Supplier<List<BranchStore>> databases) {
        return false;
    }

    /** Whether the SQL may call a function that sets a variable. Does not parse it. */
    default boolean maySetVariableByFunction(String sql) {
        return false;
    }

    /** Returns such SQL with literals for the parameters that its {@link #traits} depend on. The result is never sent. */
    default String withParameters(String sql, Map<Integer, @Nullable Object> parameters) {
        return sql;
    }
}
