package dev.concordat.verification.pools.sessions;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Accepts the steps that are valid JDBC at their place, and meet no {@link Difference}. It predicts no results. */
final class ProgramBuilder {

    private final Setup setup;
    private final List<Step> steps = new ArrayList<>();
    private final Leftovers leftovers;
    private ConnectionModel connection;
    private boolean hasStaleGetters;

    ProgramBuilder(Setup setup) {
        this.setup = setup;
        this.leftovers = new Leftovers(setup);
        this.connection = new ConnectionModel(setup);
    }

    boolean isConnected() {
        return connection.isOpen;
    }

    void offer(Step step) {
        if (!isValid(step)
                || Stream.of(Difference.values())
                        .anyMatch(known -> known.applies(step, setup, connection, leftovers))) {
            return;
        }
        steps.add(step);
        leftovers.onStep(step.action());
        if (step.action().closes()) {
            leftovers.onClose(connection);
            connection = new ConnectionModel(setup);
        } else if (step.action() != Action.SWITCH_TENANT) {
            connection.apply(step);
            hasStaleGetters |= connection.hasStaleGetters;
        }
        if (step.action().endsCall()) {
            leftovers.onEndOfCall();
        }
    }

    private boolean isValid(Step step) {
        return switch (step.action()) {
            case SET, SET_CONFIG, RESET -> isAssignable(step.variable());
            case SET_LOCAL -> isAssignable(step.variable()) && setup.isPostgres() && !connection.autoCommit;
            case SET_SCHEMA, SET_CATALOG -> isAssignable(Variable.SCHEMA);
            case READ_ONLY, READ_WRITE ->
                !connection.inTransaction && connection.readOnly == (step.action() == Action.READ_WRITE);
            // The branches of two tenants in one table would conflict with each other.
            case SET_ISOLATION ->
                !connection.inTransaction
                        && (step.value() != Connection.TRANSACTION_SERIALIZABLE || !setup.chooses(Variable.TENANT));
            case BEGIN -> connection.autoCommit;
            case COMMIT, ROLLBACK, AUTO_COMMIT, SAVEPOINT -> !connection.autoCommit;
            case ROLLBACK_TO_SAVEPOINT, RELEASE_SAVEPOINT -> connection.hasSavepoint();
            case CLOSE -> connection.isOpen;
            case RETURN, THROW -> !steps.isEmpty() && !steps.getLast().action().endsCall();
            case SWITCH_TENANT -> setup.choice() != null && !connection.isOpen;
            case GET_ISOLATION -> !connection.failed;
            case INSPECT -> !hasStaleGetters && !connection.failed;
            case QUERY, REUSED_QUERY, SHOW, SHOW_ISOLATION -> true;
            case WRITE, REUSED_WRITE, WRITE_WITH_KEY, BATCH, FAILING_WRITE -> true;
        };
    }

    private boolean isAssignable(Variable variable) {
        return variable != Variable.TENANT && !setup.chooses(variable);
    }

    /** Leaves the connection as it was borrowed. */
    void offerCleanup() {
        endTransaction();
        offer(Step.of(Action.AUTO_COMMIT));
        offer(Step.of(Action.READ_WRITE));
        connection.changed().forEach(variable -> offer(new Step(Action.RESET, variable, 0)));
    }

    private void endTransaction() {
        if (connection.inTransaction) {
            offer(Step.of(connection.failed ? Action.ROLLBACK : Action.COMMIT));
        }
    }

    Program build(boolean aborts) {
        endTransaction();
        if (setup.usesConnectorJ()) {
            offer(Step.of(Action.READ_WRITE));
        }
        offer(Step.of(Action.RETURN));
        // A difference can prevent the last transaction from ending.
        while (!steps.isEmpty() && !steps.getLast().action().endsCall()) {
            steps.removeLast();
        }
        return new Program(setup, List.copyOf(steps), aborts, leftovers.unreset());
    }
}
