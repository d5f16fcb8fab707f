package dev.concordat.verification.pools.sessions;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The differences and refusals that programs avoid. Each quotes the line of the manual that states it. */
enum Difference {
    SETTING_STAYS_WITH_CONNECTION("using/multi-tenancy.md", "later connections may or may not have the value"),
    SETTING_ENDS_WITH_CALL("using/multi-tenancy.md", "applies to the later connections of that call"),
    SETTING_STAYS_IN_BRANCH(
            "concepts/differences.md", "A variable that a local transaction sets stays in its branch's session"),
    LOCAL_SETTING_OUTLIVES_TRANSACTION("concepts/differences.md", "`SET LOCAL` outlasts its local transaction"),
    ROLLBACK_KEEPS_SET_UP(
            "concepts/differences.md", "On PostgreSQL, a rollback does not undo the set-up of a connection"),
    USE_AFTER_SET_CATALOG("using/multi-tenancy.md", "`setCatalog` and `USE` on the same pool, with MySQL Connector/J"),
    STATEMENT_AFTER_SET_CATALOG(
            "using/multi-tenancy.md", "a prepared statement is reused after `setCatalog`, with MySQL Connector/J"),
    GAP_LOCK_OF_ANOTHER_TENANT(
            "using/multi-tenancy.md", "On MySQL, an insert that is rolled back leaves such a gap locked"),
    READ_ONLY_ON_MYSQL("concepts/differences.md", "MySQL and MariaDB do not enforce `readOnly` on a later call"),
    READ_ONLY_WRITE_IN_AUTO_COMMIT(
            "concepts/differences.md", "a write after `setReadOnly(true)`, outside a local transaction"),
    FAILED_STATEMENT_OUTSIDE_TRANSACTION(
            "concepts/differences.md", "you catch the failure of a statement outside a local transaction"),
    COMMIT_AFTER_FAILED_STATEMENT(
            "concepts/differences.md", "a local transaction commits after one of its statements has failed"),
    STATEMENT_OUTLIVES_TRANSACTION(
            "concepts/differences.md", "a statement that was created in a local transaction runs after that has ended"),
    ISOLATION_GETTER("using/transactions.md", "`getTransactionIsolation()` can return `READ COMMITTED`"),
    STRONGER_ISOLATION("concepts/differences.md", "work asks for a stronger isolation level than earlier work"),
    ISOLATION_OF_FIRST_WORK("using/transactions.md", "The first work in a database sets the isolation level"),
    SCHEMA_CHANGE_IN_TRANSACTION("using/transactions.md", "later work that does not choose its own is rejected"),
    CLOSE_WITHOUT_COMMIT("using/transactions.md", "A write or lock that is closed without a commit aborts");

    final String page;
    final String line;

    Difference(String page, String line) {
        this.page = page;
        this.line = line;
    }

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
