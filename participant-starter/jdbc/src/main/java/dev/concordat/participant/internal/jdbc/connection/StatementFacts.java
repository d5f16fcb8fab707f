package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.connection.StatementPlan.Fact;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Determines the facts of one operation for {@link StatementPlan}, each when it is requested. */
final class StatementFacts implements StatementPlan.Facts {

    private final @Nullable BranchScope scope = BranchScope.current().orElse(null);
    private final BranchEnlistment enlistment;
    private final ConnectionTransaction transaction;
    private final TargetConnection target;
    private final IndependentTransactionDetector detector;
    private final @Nullable String sql;
    private final boolean writes;
    private @Nullable Location location;
    private @Nullable Boolean independentWork;

    /** {@code sql} is null if the text is unknown, and {@code writes} is true if the statement is no query, whatever its text. */
    StatementFacts(
            BranchEnlistment enlistment,
            ConnectionTransaction transaction,
            TargetConnection target,
            IndependentTransactionDetector detector,
            @Nullable String sql,
            boolean writes) {
        this.enlistment = enlistment;
        this.transaction = transaction;
        this.target = target;
        this.detector = detector;
        this.sql = sql;
        this.writes = writes;
    }

    @Override
    public boolean test(Fact fact) throws SQLException {
        return switch (fact) {
            case IN_SCOPE -> scope != null;
            case READ_ONLY_SCOPE -> scope().isReadOnly();
            case CONVERSATION -> scope != null && scope.isConversation();
            case JOINS_STATEMENTS -> scope != null && scope.rules().joinsEveryStatement();
            case IN_EARLY_BRANCH -> transaction.state() instanceof ConnectionState.Early;
            case IN_HELD_WORK -> transaction.state() instanceof ConnectionState.Held;
            case IN_INDEPENDENT_TRANSACTION -> transaction.isIndependent();
            case FOREIGN_BRANCH -> !branch().scope().equals(scope);
            case AUTO_COMMIT -> target.current().getAutoCommit();
            case DECLARED_TRANSACTION ->
                transaction.state().unenlisted().declared()
                        || LocalTransactions.innermost().isPresent()
                        || TransactionSynchronizationManager.isActualTransactionActive();
            case DECLARED_READ_ONLY ->
                target.isDeclaredReadOnly() || target.modes().readsInReadOnlySession();
            case INDEPENDENT_WORK -> isIndependentWork();
            case LIBRARY_CALLER -> enlistment.independentPackages().isCaller();
            case AFTER_ROLLBACK -> detector.followsRollback(scope(), target.current());
            case QUERY -> !writes && (sql == null || target.rules().isPlainQuery(sql, enlistment::stores));
            case CHANGES_SESSION -> sql != null && changesSession(target.rules().traits(sql));
            case SETS_UP_SESSION ->
                variableChange().standalone() && !target.use().isUnwrapped() && isBetweenTransactions();
            case MAY_SET_UP_SESSION -> sql == null && isBetweenTransactions();
            case TAKES_LOCK ->
                sql != null
                        && (target.rules().mayTakeAdvisoryLock(sql, enlistment::stores)
                                || target.rules().mayTakeSessionLock(sql, enlistment::stores));
            case PRECEDES_TRANSACTION -> sql != null && target.rules().precedesTransaction(sql);
            case HELD ->
                enlistment.undecidedWork().isHeld(scope())
                        && location() instanceof Location.Found found
                        && found.held().holds(scope().transaction(), target);
            case CALLED_BACK_ELSEWHERE -> enlistment.undecidedWork().hasCalledBackElsewhere(scope());
            case HELD_ELSEWHERE ->
                location() instanceof Location.Found found && found.isHeldElsewhere(scope().transaction());
            case READS_CONFLICT -> target.modes().detectsReadConflicts();
            case PRIMARY ->
                location() instanceof Location.Found found
                        && !found.mayOnlyRead()
                        && !found.metadata().standby();
            case REPLICA -> location() instanceof Location.Found found && found.isReplica();
            case READ_ONLY_ACCOUNT -> location() instanceof Location.Found found && found.mayOnlyRead();
            case READ_ONLY_POOL -> target.modes().isFromReadOnlyPool();
            case RESERVE_POOL -> !enlistment.beginsHeld();
        };
    }

    private boolean isIndependentWork() {
        if (independentWork == null) {
            independentWork = detector.isIndependent();
        }
        return independentWork;
    }

    VariableChange variableChange() throws SQLException {
        return target.variables().changeOf(sql);
    }

    /** Spring marks its transaction as active after it has borrowed the connection, and until it returns it. */
    private boolean isBetweenTransactions() throws SQLException {
        return test(Fact.AUTO_COMMIT)
                || (test(Fact.JOINS_STATEMENTS)
                        && !transaction.isIndependent()
                        && !transaction.state().unenlisted().declared()
                        && !TransactionSynchronizationManager.isActualTransactionActive());
    }

    private static boolean changesSession(SqlTraits traits) {
        return traits.setsSessionState() || traits.rollsBackToSavepoint();
    }

    /** Requires a scope. */
    BranchScope scope() {
        return Objects.requireNonNull(scope);
    }

    /** Requires an open branch. */
    LocalBranch branch() {
        return Objects.requireNonNull(transaction.branch());
    }

    /** Returns the connection's database. If it has joined a transaction that is still held, that needs no physical connection. */
    Location location() throws SQLException {
        if (location == null) {
            Location.Found earlier = target.route().location();
            location =
                    earlier != null && earlier.held().holds(scope().transaction(), target) ? earlier : target.locate();
        }
        return location;
    }
}
