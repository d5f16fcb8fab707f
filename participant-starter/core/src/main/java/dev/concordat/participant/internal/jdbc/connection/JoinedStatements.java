package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.EarlyPrepareBranch;
import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Lets one connection's statements outside a local transaction join the held transaction, if the rules of the global one
 * say so. Such a statement has the conversation's turn only while it is created or executed. While nothing is held, a query
 * runs read-only on the application's connection, so that a service that only reads holds nothing.
 */
final class JoinedStatements {

    private static final Turn NOT_JOINED = () -> {};

    private final BranchEnlistment enlistment;
    private final ConnectionTransaction transaction;
    private final SessionGuard guard;
    private final TargetConnection target;
    private final IndependentTransactionDetector detector;

    /** Whether the application, and not its pool, has switched auto-commit off for the next statement. */
    private boolean inDeclaredTransaction;

    /** The scope that queries have joined while auto-commit was off, since the last commit or rollback. */
    private @Nullable BranchScope queriedIn;

    /** The time during which the connection is that of the held transaction. */
    @FunctionalInterface
    interface Turn extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    JoinedStatements(
            BranchEnlistment enlistment,
            ConnectionTransaction transaction,
            SessionGuard guard,
            TargetConnection target,
            IndependentTransactionDetector detector) {
        this.enlistment = enlistment;
        this.transaction = transaction;
        this.guard = guard;
        this.target = target;
        this.detector = detector;
    }

    private static @Nullable BranchScope joiningScope() {
        return BranchScope.current()
                .filter(scope -> scope.rules().joinsEveryStatement())
                .orElse(null);
    }

    /** Joins for the creation of a statement, if its execution is likely to join; {@code sql} is its text, if known. */
    Turn beginCreation(@Nullable String sql) throws SQLException {
        return begin(sql, false);
    }

    /**
     * Joins for one execution, if it must.
     *
     * @param sql null if the text is unknown
     * @param writes whether it is known to write
     */
    Turn beginExecution(@Nullable String sql, boolean writes) throws SQLException {
        return begin(sql, writes || sql == null);
    }

    private Turn begin(@Nullable String sql, boolean writes) throws SQLException {
        BranchScope scope = joiningScope();
        if (scope == null) {
            return NOT_JOINED;
        }
        if (enlistment.hasCalledBackElsewhere(scope) && !isIndependent()) {
            enlistment.refuseIfHeldElsewhere(scope, target);
        }
        leaveReadOnlyBranch(scope);
        if (!isOutsideLocalTransaction()) {
            return NOT_JOINED;
        }
        boolean query = !writes && (sql == null || guard.rules().isPlainQuery(sql, enlistment::stores));
        if (!target.current().getAutoCommit()) {
            // Anything else begins a local transaction, which the application has to commit.
            if (!query || !(enlistment.isHeld(scope, target) || enlistment.canWrite(target))) {
                return NOT_JOINED;
            }
            queriedIn = scope;
        } else if (query ? !enlistment.isHeld(scope, target) : !joinsWrites(scope)) {
            return NOT_JOINED;
        } else if (sql != null) {
            refuseSessionChange(scope, guard.rules().traits(sql));
        }
        return join(scope);
    }

    /** A read-only transaction that began while nothing was held would miss what has been written since. */
    private void leaveReadOnlyBranch(BranchScope scope) throws SQLException {
        if (transaction.branch() instanceof EarlyPrepareBranch branch
                && branch.scope().equals(scope)
                && enlistment.isHeld(scope, target)) {
            transaction.closeBranch();
        }
    }

    private boolean isIndependent() {
        return transaction.isIndependent()
                || detector.isIndependent()
                || enlistment.independentPackages().isCaller();
    }

    private boolean isOutsideLocalTransaction() throws SQLException {
        if (transaction.branch() != null || transaction.isIndependent()) {
            return false;
        }
        boolean inTransaction = !target.current().getAutoCommit()
                && (inDeclaredTransaction
                        || LocalTransactions.innermost().isPresent()
                        || TransactionSynchronizationManager.isActualTransactionActive());
        return !inTransaction
                && !detector.isIndependent()
                && !enlistment.independentPackages().isCaller();
    }

    private boolean joinsWrites(BranchScope scope) throws SQLException {
        return enlistment.blocksAutoCommitWrites() && (enlistment.isHeld(scope, target) || enlistment.canWrite(target));
    }

    private static void refuseSessionChange(BranchScope scope, SqlTraits traits) {
        if (traits.setsSessionState() || traits.rollsBackToSavepoint()) {
            throw Refusals.autoCommitSessionChange(scope.transaction());
        }
    }

    private Turn join(BranchScope scope) throws SQLException {
        guard.disable();
        target.beginSingleStatement();
        LocalBranch work;
        try {
            work = transaction.enlist(scope);
        } catch (SQLException | RuntimeException e) {
            target.endSingleStatement();
            throw e;
        }
        return () -> {
            try {
                if (work.equals(transaction.branch())) {
                    transaction.commit();
                } else {
                    target.switchToLazyConnection();
                }
            } finally {
                target.endSingleStatement();
            }
        };
    }

    /** Whether a statement that seemed to be a query has tried to write through a function, and can join instead. */
    boolean mayRepeatAsWrite(SQLException failure) throws SQLException {
        BranchScope scope = joiningScope();
        return scope != null
                && guard.driver().isReadOnlyViolation(failure)
                && target.current().getAutoCommit()
                && isOutsideLocalTransaction()
                && joinsWrites(scope);
    }

    /** Returns the recipe of a new statement that may have to move to another connection, and otherwise null. */
    @Nullable
    StatementRecipe recipeOf(Statement statement, InterceptingConnection.StatementFactory<?> factory) {
        if (joiningScope() == null) {
            return null;
        }
        onOpen(statement);
        return new StatementRecipe(factory);
    }

    /** Records a statement that may have results on the application's own connection. */
    void onOpen(Statement statement) {
        if (!(transaction.branch() instanceof HeldWork)) {
            target.openStatements().add(statement);
        }
    }

    void onClose(Statement statement) {
        target.openStatements().remove(statement);
    }

    /** Statements on the driver's connection would miss the writes of the held transaction. */
    void refuseUnwrapIfHeld() throws SQLException {
        BranchScope scope = joiningScope();
        if (scope != null && isOutsideLocalTransaction() && enlistment.isHeld(scope, target)) {
            throw Refusals.unwrapInConversation(scope.transaction());
        }
    }

    void onSetAutoCommit(boolean on) {
        inDeclaredTransaction = !on;
    }

    /** A rollback cannot undo the queries that have joined, which may have written through a function. */
    void onTransactionEnd(boolean commit) {
        if (!commit && queriedIn != null && transaction.branch() == null) {
            queriedIn.branches().local().recordRollback(LocalWorkResolver.current());
        }
        queriedIn = null;
        inDeclaredTransaction = false;
    }
}
