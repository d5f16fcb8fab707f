package dev.concordat.verification.pools.sessions;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The differences and refusals that programs avoid. */
enum Difference {
    /** A setting that is not reset stays in one pooled session, which later connections may or may not get. */
    SETTING_STAYS_WITH_CONNECTION,
    /** A setting applies to the later connections of its call, and not to those of the next call. */
    SETTING_ENDS_WITH_CALL,
    /** A variable that a local transaction sets stays in its branch's session, which a later reset does not reach. */
    SETTING_STAYS_IN_BRANCH,
    /** {@code SET LOCAL} outlasts its local transaction, because the branch stays open. */
    LOCAL_SETTING_OUTLIVES_TRANSACTION,
    /** On PostgreSQL, a connection's set-up precedes the savepoint, so a rollback does not undo it. */
    ROLLBACK_KEEPS_SET_UP,
    /** Connector/J remembers the database of {@code setCatalog}, and switches back to it after {@code USE}. */
    USE_AFTER_SET_CATALOG,
    /** Connector/J runs a statement in the database in which it was prepared, so its reuse is refused. */
    STATEMENT_AFTER_SET_CATALOG,
    /** On MySQL, an insert that is rolled back leaves its gap locked, which blocks another tenant's branch. */
    GAP_LOCK_OF_ANOTHER_TENANT,
    /** MySQL and MariaDB cannot make an open transaction read-only, so a later call's writes participate. */
    READ_ONLY_ON_MYSQL,
    /** A write after {@code setReadOnly(true)} in auto-commit mode is rejected, although drivers may ignore that mode. */
    READ_ONLY_WRITE_IN_AUTO_COMMIT,
    /** On PostgreSQL, a failed statement without a local transaction has no savepoint, and aborts the branch. */
    FAILED_STATEMENT_OUTSIDE_TRANSACTION,
    /** On PostgreSQL, a commit after a failed statement throws, where the driver would roll back silently. */
    COMMIT_AFTER_FAILED_STATEMENT,
    /** A statement belongs to the branch's session, so it is rejected after its local transaction has ended. */
    STATEMENT_OUTLIVES_TRANSACTION,
    /** On MySQL, {@code getTransactionIsolation()} can return the {@code READ COMMITTED} of an earlier read. */
    ISOLATION_GETTER,
    /** An open branch cannot change its isolation level, so a stronger one is refused. */
    STRONGER_ISOLATION,
    /** The first work in a database sets the isolation level, which later work then reads. */
    ISOLATION_OF_FIRST_WORK,
    /** The schema selects the branch, so it cannot change within a local transaction. */
    SCHEMA_CHANGE_IN_TRANSACTION,
    /** A write or lock that is closed without a commit cannot be undone alone, so it aborts the transaction. */
    CLOSE_WITHOUT_COMMIT;

    /** Whether the step would meet this difference. */
    boolean applies(Step step, Setup setup, ConnectionModel connection, Leftovers leftovers) {
        Action action = step.action();
        return switch (this) {
            case SETTING_STAYS_WITH_CONNECTION,
                    SETTING_ENDS_WITH_CALL,
                    LOCAL_SETTING_OUTLIVES_TRANSACTION,
                    SETTING_STAYS_IN_BRANCH ->
                variablesUsedBy(step, setup).anyMatch(variable -> this == ofValue(variable, connection, leftovers));
            case SCHEMA_CHANGE_IN_TRANSACTION ->
                !connection.autoCommit
                        && step.variable() == Variable.SCHEMA
                        && (action.assigns() || (connection.inTransaction && action.callsSetter()));
            case STATEMENT_OUTLIVES_TRANSACTION -> connection.outlivedStatements.contains(action);
            case ISOLATION_GETTER ->
                action == Action.GET_ISOLATION
                        && !setup.isPostgres()
                        && setup.stack() != Stack.POOL
                        && leftovers.levelsBefore(connection).findAny().isPresent();
            case STRONGER_ISOLATION ->
                action == Action.SET_ISOLATION
                        && leftovers.levelsBefore(connection).anyMatch(level -> level < step.value());
            case ISOLATION_OF_FIRST_WORK ->
                (action == Action.SHOW_ISOLATION || action == Action.GET_ISOLATION)
                        && leftovers.levelsBefore(connection).anyMatch(level -> level != connection.isolation);
            case CLOSE_WITHOUT_COMMIT -> action.closes() && connection.hasEffects;
            case FAILED_STATEMENT_OUTSIDE_TRANSACTION ->
                setup.isPostgres() && connection.autoCommit && action == Action.FAILING_WRITE;
            case COMMIT_AFTER_FAILED_STATEMENT ->
                connection.failed
                        && (action == Action.COMMIT
                                || action == Action.AUTO_COMMIT
                                || action == Action.RELEASE_SAVEPOINT);
            case ROLLBACK_KEEPS_SET_UP ->
                setup.isPostgres()
                        && connection.hasSetUp
                        && (action == Action.ROLLBACK
                                || action == Action.ROLLBACK_TO_SAVEPOINT
                                || connection.wouldFail(action));
            case USE_AFTER_SET_CATALOG ->
                setup.usesConnectorJ() && connection.calledSetter && step.assigns(Variable.SCHEMA);
            case STATEMENT_AFTER_SET_CATALOG ->
                setup.usesConnectorJ() && connection.preparedBeforeSetter.contains(action);
            case GAP_LOCK_OF_ANOTHER_TENANT ->
                action == Action.SWITCH_TENANT
                        && setup.usesConnectorJ()
                        && setup.service().declares()
                        && setup.chooses(Variable.TENANT)
                        && leftovers.mayHaveUndoneWrite();
            case READ_ONLY_ON_MYSQL ->
                !setup.isPostgres()
                        && connection.readOnly
                        && (action.writes() || (setup.usesConnectorJ() && maySendOtherSql(action)));
            case READ_ONLY_WRITE_IN_AUTO_COMMIT -> connection.readOnly && connection.autoCommit && action.writes();
        };
    }

    /** Connector/J rejects all but queries. A wrapper sends its reset when the connection is closed. */
    private static boolean maySendOtherSql(Action action) {
        return action.assigns() || action.closes() || action == Action.SAVEPOINT;
    }

    /** The schema selects the branch, so all work depends on it. */
    private static Stream<Variable> variablesUsedBy(Step step, Setup setup) {
        Action action = step.action();
        if (action == Action.SHOW) {
            return Stream.of(Variable.SCHEMA, step.variable());
        }
        boolean choosesSchema = setup.isSchemaSetter(step) || step.assigns(Variable.SCHEMA);
        return choosesSchema || action.closes() ? Stream.empty() : Stream.of(Variable.SCHEMA);
    }

    private static @Nullable Difference ofValue(Variable variable, ConnectionModel connection, Leftovers leftovers) {
        Step assignment = connection.assignments.get(variable);
        if (connection.leftInBranch.contains(variable)) {
            return SETTING_STAYS_IN_BRANCH;
        }
        if (assignment == null) {
            return leftovers.differenceOf(variable);
        }
        return assignment.action() == Action.SET_LOCAL && !connection.isInTransactionOf(variable)
                ? LOCAL_SETTING_OUTLIVES_TRANSACTION
                : null;
    }
}
