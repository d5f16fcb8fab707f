package dev.concordat.verification.pools.sessions;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** What a program has done with one connection, as far as that decides which steps may follow. */
final class ConnectionModel {

    boolean isOpen;
    boolean autoCommit = true;
    boolean readOnly;
    boolean inTransaction;
    int isolation;

    /** The isolation levels at which the connection has run statements. */
    final Set<Integer> usedLevels = new HashSet<>();

    /** Whether PostgreSQL rejects everything until a rollback. */
    boolean failed;

    /** Whether the open transaction has done more than query. */
    boolean hasEffects;

    /** Whether the connection has done more than assign variables by SQL. */
    boolean hasOtherWork;

    /** The last step that has assigned each variable. */
    final Map<Variable, Step> assignments = new EnumMap<>(Variable.class);

    /** The variables that {@code SET LOCAL} has assigned. */
    final Set<Variable> assignedLocally = EnumSet.noneOf(Variable.class);

    /** The variables that have been assigned inside a transaction, without {@code LOCAL}. */
    final Set<Variable> assignedInTransaction = EnumSet.noneOf(Variable.class);

    /** Those of them whose value is in a session that the connection has left since. */
    final Set<Variable> leftInBranch = EnumSet.noneOf(Variable.class);

    /** Whether SQL has overridden a setter of the schema, whose argument HikariCP goes on reporting. */
    boolean hasStaleGetters;

    /** Whether the open transaction has a step that the starter takes for the set-up of the connection. */
    boolean hasSetUp;

    /** Whether auto-commit has stayed off after a transaction, and nothing has been written since. */
    private boolean followsTransaction;

    /** The reused statements whose local transaction has ended. */
    final Set<Action> outlivedStatements = EnumSet.noneOf(Action.class);

    /** The reused statements that are older than a call of the schema's setter. */
    final Set<Action> preparedBeforeSetter = EnumSet.noneOf(Action.class);

    private final Set<Action> preparedOutside = EnumSet.noneOf(Action.class);
    private final Set<Action> preparedInTransaction = EnumSet.noneOf(Action.class);

    boolean calledSetter;
    private final Setup setup;

    /** The assignments at the start of the transaction and at each savepoint. */
    private final Deque<Map<Variable, Step>> marks = new ArrayDeque<>();

    ConnectionModel(Setup setup) {
        this.setup = setup;
        this.isolation = setup.defaultIsolation();
    }

    boolean hasSavepoint() {
        return marks.size() > 1;
    }

    /** Whether the open transaction has made the last assignment of the variable. */
    boolean isInTransactionOf(Variable variable) {
        return inTransaction
                && !Objects.equals(assignments.get(variable), marks.getLast().get(variable));
    }

    boolean wouldFail(Action action) {
        return action == Action.FAILING_WRITE || (readOnly && action.writes());
    }

    /** Returns the variables that do not have their initial value. */
    List<Variable> changed() {
        return assignments.values().stream()
                .filter(step -> step.action() != Action.RESET && step.value() != 0)
                .map(Step::variable)
                .toList();
    }

    void apply(Step step) {
        Action action = step.action();
        isOpen = true;
        hasOtherWork |= !action.assigns();
        if (setup.isSchemaSetter(step)) {
            calledSetter = true;
            preparedBeforeSetter.addAll(preparedOutside);
            preparedBeforeSetter.addAll(preparedInTransaction);
        }
        hasStaleGetters |= calledSetter && step.assigns(Variable.SCHEMA);
        switch (action) {
            case BEGIN -> autoCommit = false;
            case SET_ISOLATION -> isolation = step.value();
            case READ_ONLY, READ_WRITE -> readOnly = action == Action.READ_ONLY;
            case COMMIT, AUTO_COMMIT, ROLLBACK -> end(action);
            case ROLLBACK_TO_SAVEPOINT -> rollBackTo(marks.pop());
            case RELEASE_SAVEPOINT -> marks.pop();
            default -> runStatement(step);
        }
    }

    private void runStatement(Step step) {
        Action action = step.action();
        usedLevels.add(isolation);
        if ((action == Action.REUSED_QUERY || action == Action.REUSED_WRITE) && !preparedOutside.contains(action)) {
            (autoCommit ? preparedOutside : preparedInTransaction).add(action);
        }
        if (!autoCommit && !inTransaction) {
            inTransaction = true;
            marks.push(Map.copyOf(assignments));
        }
        hasEffects |= inTransaction && (action.writes() || action.assigns() || setup.isSchemaSetter(step));
        if (failed) {
            return;
        }
        failed = setup.isPostgres() && inTransaction && wouldFail(action);
        hasSetUp |= inTransaction && (setup.isSchemaSetter(step) || (followsTransaction && action.assigns()));
        followsTransaction &= !action.writes();
        if (action == Action.SAVEPOINT) {
            marks.push(Map.copyOf(assignments));
        } else if (action.assigns() || setup.isSchemaSetter(step)) {
            assignments.put(step.variable(), step);
            leftInBranch.remove(step.variable());
            if (step.variable() == Variable.SCHEMA) {
                leftInBranch.addAll(assignedInTransaction);
            }
            if (action == Action.SET_LOCAL) {
                assignedLocally.add(step.variable());
            } else if (inTransaction) {
                assignedInTransaction.add(step.variable());
            }
        }
    }

    private void end(Action action) {
        if (action == Action.ROLLBACK && inTransaction) {
            rollBackTo(marks.getLast());
            if (!setup.isPostgres()) {
                leftInBranch.addAll(assignedInTransaction);
            }
        }
        marks.clear();
        outlivedStatements.addAll(preparedInTransaction);
        autoCommit = action == Action.AUTO_COMMIT;
        inTransaction = false;
        hasEffects = false;
        hasSetUp = false;
        followsTransaction = !autoCommit;
    }

    private void rollBackTo(Map<Variable, Step> mark) {
        failed = false;
        if (setup.isPostgres()) {
            assignments.clear();
            assignments.putAll(mark);
        }
    }
}
