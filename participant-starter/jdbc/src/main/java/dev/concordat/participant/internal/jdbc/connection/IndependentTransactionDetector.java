package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.detection.Callers;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.RequiresNew;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether a connection's local transaction commits independently of the global transaction. */
final class IndependentTransactionDetector {

    private final BranchEnlistment enlistment;
    private final Optional<LocalTransactions.LocalTransaction> acquiredIn = LocalTransactions.innermost();

    /** Hibernate acquires a connection of its own to allocate ids, so that of a transaction manager needs no stack walk. */
    private final boolean acquiredByManager =
            acquiredIn.filter(LocalTransactions.LocalTransaction::isBeginning).isPresent();

    private boolean acquiredByIndependentCode;
    private boolean allocatesIds;
    private LocalTransactions.@Nullable LocalTransaction tccTry;

    /** Must be called on the thread that acquires the connection, whose Spring transaction it records. */
    IndependentTransactionDetector(BranchEnlistment enlistment) {
        this.enlistment = enlistment;
    }

    void markAllocatingIds() {
        allocatesIds = true;
    }

    void markAcquiredByIndependentCode() {
        acquiredByIndependentCode = true;
    }

    /**
     * Uses the Spring transaction in which the connection was acquired, or else the current one. The order in which
     * connections were acquired never decides.
     */
    boolean isIndependent() {
        Optional<LocalTransactions.LocalTransaction> transaction =
                acquiredIn.filter(LocalTransactions.LocalTransaction::isActive).or(LocalTransactions::innermost);
        return transaction.map(this::isIndependentIn).orElse(false) || isLibraryWork();
    }

    /**
     * Whether a synchronization uses the connection after a local rollback, and can commit independently as it does in Spring.
     * It cannot while this service has other work in the scope, because it might need that work's rows or wait for its locks.
     */
    boolean followsRollback(BranchScope scope, Connection connection) throws SQLException {
        Optional<LocalTransactions.LocalTransaction> rolledBack = LocalTransactions.rolledBackIn(scope);
        return rolledBack.isPresent()
                && (rolledBack.equals(acquiredIn) || connection.getAutoCommit())
                && !scope.isReadOnly()
                && !enlistment.undecidedWork().exists(scope);
    }

    /** Whether the independent transaction may only read, because the service has not chosen what {@code REQUIRES_NEW} means. */
    boolean refusesWrites() {
        return LocalTransactions.currentWrites() == RequiresNew.Writes.REFUSED && !isLibraryWork();
    }

    /** As branches, allocations of ids would block every other allocation until the decision. */
    private boolean isLibraryWork() {
        return allocatesIds
                || (acquiredByIndependentCode
                        && enlistment.independentPackages().isCaller())
                || (!acquiredByManager && Callers.isHibernateIsolatedWork());
    }

    /** A TCC try commits only the connection that inserted its record. Work on any other one is an ordinary branch. */
    private boolean isIndependentIn(LocalTransactions.LocalTransaction transaction) {
        if (transaction.isTccTry() && TccCalls.isBeginningTry()) {
            tccTry = transaction;
        }
        return transaction.isTccTry() ? transaction.equals(tccTry) : transaction.isIndependent();
    }
}
