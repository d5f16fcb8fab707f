package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.connection.StatementPlan.Fact;
import dev.concordat.participant.internal.jdbc.connection.StatementPlan.Operation;
import dev.concordat.participant.internal.jdbc.connection.StatementPlan.Placement;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Sets one connection up for each operation, as {@link StatementPlan} decides. */
final class StatementRouter {

    /** Represents a query that the driver sends implicitly. */
    private static final String ANY_QUERY = "select 1";

    private static final Access NO_ACCESS = () -> {};

    private final BranchEnlistment enlistment;
    private final ConnectionTransaction transaction;
    private final SessionGuard guard;
    private final TargetConnection target;
    private final UnenlistedWork unenlisted;
    private final IndependentTransactionDetector detector;
    private @Nullable Preparation preparation;

    /** The time during which a statement outside a local transaction has the connection of the held one. */
    @FunctionalInterface
    interface Access extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    StatementRouter(
            BranchEnlistment enlistment,
            ConnectionTransaction transaction,
            SessionGuard guard,
            TargetConnection target,
            UnenlistedWork unenlisted,
            IndependentTransactionDetector detector) {
        this.enlistment = enlistment;
        this.transaction = transaction;
        this.guard = guard;
        this.target = target;
        this.unenlisted = unenlisted;
        this.detector = detector;
    }

    /** Switches to where a statement is likely to be executed; {@code sql} is its text, if known. */
    Access beginCreation(@Nullable String sql) throws SQLException {
        return route(Operation.CREATE, facts(sql, false), null);
    }

    /**
     * Begins one execution.
     *
     * @param sql null if the text is unknown
     * @param writes whether it is known to be no plain query
     */
    Access beginExecution(@Nullable String sql, boolean writes) throws SQLException {
        return route(Operation.EXECUTE, facts(sql, writes || sql == null), sql);
    }

    /** Whether a statement that has run in auto-commit mode would have joined, had it not seemed to be a plain query. */
    boolean wouldJoinAsWrite() throws SQLException {
        return target.current().getAutoCommit()
                && StatementPlan.decide(Operation.EXECUTE, facts(null, true)) == Placement.HELD_STATEMENT;
    }

    void beforeSavepoint() throws SQLException {
        route(Operation.SAVEPOINT, null);
        beforeImplicitBegin();
    }

    /** Called before the driver sends something that opens the local transaction. */
    void beforeImplicitBegin() throws SQLException {
        if (transaction.branch() == null
                && BranchScope.current().isPresent()
                && !target.current().getAutoCommit()
                && guard.driver().beginsExplicitly()) {
            route(Operation.DIRECT, ANY_QUERY);
        }
    }

    void beforeRowUpdate() throws SQLException {
        route(Operation.DIRECT, null);
    }

    /** Enlists work on the unwrapped driver connection, which has bypassed the wrapper. */
    void beforeCommit() throws SQLException {
        if (hasUnenlistedTransaction()) {
            route(Operation.DIRECT, null);
        }
    }

    boolean hasUnenlistedTransaction() throws SQLException {
        return transaction.branch() == null
                && guard.cachedDriver() != null
                && !target.current().getAutoCommit()
                && guard.driver().state() != DriverView.State.IDLE;
    }

    /** See {@link ConnectionAccess#bypassPlan}. */
    void setPreparation(@Nullable Preparation replacement) {
        preparation = replacement;
    }

    /** Sets up the branch or the read-only guard now, because further work may bypass the wrapper. */
    void beforeUnwrap() throws SQLException {
        target.use().markUnwrapped();
        route(Operation.UNWRAP, null);
        if (transaction.state() instanceof ConnectionState.Held held) {
            throw Refusals.unwrapInConversation(held.branch().key().transaction());
        }
        if (transaction.state() instanceof ConnectionState.Early early) {
            early.branch().openBranch().onUnwrap();
        }
    }

    private StatementFacts facts(@Nullable String sql, boolean writes) {
        return new StatementFacts(enlistment, transaction, target, detector, sql, writes);
    }

    private void route(Operation operation, @Nullable String sql) throws SQLException {
        route(operation, facts(sql, false), sql).close();
    }

    /** {@code sql} is the text that is sent next, if there is one and it is known. */
    private Access route(Operation operation, StatementFacts facts, @Nullable String sql) throws SQLException {
        target.closer().onUse();
        if (preparation != null && transaction.branch() == null) {
            preparation.before(sql);
            return NO_ACCESS;
        }
        return switch (StatementPlan.decide(operation, facts)) {
            case UNDECIDED -> setUp(facts, sql, () -> {});
            case PLAIN -> setUp(facts, sql, () -> unenlisted.applyWritePolicy(executedSql(operation, sql)));
            case SESSION_SET_UP -> setUpSession(facts, sql);
            case INDEPENDENT_STATEMENT -> setUp(facts, sql, unenlisted::allowAutoCommit);
            case INDEPENDENT_TRANSACTION ->
                setUp(facts, sql, () -> transaction.beginIndependent(detector.refusesWrites()));
            case GUARDED_STATEMENT ->
                setUp(facts, sql, () -> unenlisted.guardAutoCommit(facts.scope(), sql, operation == Operation.EXECUTE));
            case GUARDED_TRANSACTION -> setUp(facts, sql, () -> unenlisted.guardReadOnlyCall(facts.scope(), sql));
            case EARLY_BRANCH ->
                setUp(
                        facts,
                        sql,
                        () -> transaction
                                .beginEarly(facts.scope(), facts::location)
                                .inspectSql(sql));
            case HELD_TRANSACTION ->
                setUp(
                        facts,
                        sql,
                        () -> transaction
                                .beginHeld(facts.scope(), facts::location)
                                .inspectSql(sql));
            case CURRENT_BRANCH -> setUp(facts, sql, () -> continueBranch(facts.branch(), sql));
            case HELD_STATEMENT -> join(operation, facts, sql);
            case LEAVE_BRANCH -> {
                if (facts.location() instanceof Location.Found found) {
                    target.route().recordLocation(found);
                }
                transaction.leaveBranch();
                yield route(operation, facts, sql);
            }
            case REFUSED_FOREIGN_BRANCH -> {
                transaction.requireIntact(facts.branch());
                throw Refusals.foreignStatement(facts.branch().key());
            }
            case REFUSED_HELD_ELSEWHERE -> throw enlistment.undecidedWork().heldElsewhere(facts.scope());
            case REFUSED_SESSION_CHANGE ->
                throw Refusals.autoCommitSessionChange(facts.scope().transaction());
            case REFUSED_STALE_QUERY -> throw Refusals.staleQuery(facts.scope().transaction());
            case REFUSED_UNWRAP ->
                throw Refusals.unwrapInConversation(facts.scope().transaction());
        };
    }

    private static @Nullable String executedSql(Operation operation, @Nullable String sql) {
        return operation == Operation.EXECUTE ? sql : null;
    }

    /** First records SQL that may change the application's own session, which another one then cannot replace. */
    private Access setUp(StatementFacts facts, @Nullable String sql, Sql.Action action) throws SQLException {
        if (sql != null && !facts.test(Fact.IN_HELD_WORK)) {
            target.use().recordStatement(sql);
            if (transaction.branch() == null
                    && facts.test(Fact.CONVERSATION)
                    && guard.rules().traits(sql).variableChange().opaque()) {
                target.route().markSessionModified();
            }
        }
        action.run();
        return NO_ACCESS;
    }

    private Access setUpSession(StatementFacts facts, @Nullable String sql) throws SQLException {
        VariableChange change = facts.variableChange();
        // A replacement need not have the schema or tenant that this statement replaces.
        target.route().expectVariables(change.lasting());
        setUp(facts, sql, change.resetsAll() ? guard::disable : () -> {}).close();
        DriverView driver = guard.driver();
        if (target.current().getAutoCommit() || driver.state() != DriverView.State.IDLE) {
            return NO_ACCESS;
        }
        return () -> {
            if (driver.state() == DriverView.State.OPEN) {
                target.current().commit();
            }
        };
    }

    private void continueBranch(LocalBranch branch, @Nullable String sql) throws SQLException {
        transaction.requireIntact(branch);
        branch.inspectSql(sql);
    }

    private Access join(Operation operation, StatementFacts facts, @Nullable String sql) throws SQLException {
        HeldWork work = transaction.beginStatement(facts.scope(), facts::location, operation == Operation.EXECUTE);
        Access access = () -> transaction.endStatement(work);
        try {
            if (operation == Operation.EXECUTE) {
                continueBranch(work, sql);
            }
            return access;
        } catch (SQLException | RuntimeException | Error e) {
            try (access) {
                throw e;
            }
        }
    }
}
