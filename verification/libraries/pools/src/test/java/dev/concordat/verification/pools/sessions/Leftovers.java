package dev.concordat.verification.pools.sessions;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What earlier steps have left behind. The reference has one session, and so keeps all variables of closed connections. */
final class Leftovers {

    private final Setup setup;
    private final Set<Variable> unreset = EnumSet.noneOf(Variable.class);

    /** Why a later connection may find another value than that of the reference. */
    private final Map<Variable, Difference> inThisCall = new EnumMap<>(Variable.class);

    private final Map<Variable, Difference> inLaterCalls = new EnumMap<>(Variable.class);

    private final Set<Integer> usedLevels = new HashSet<>();
    private boolean hasWritten;
    private boolean mayHaveUndoneWrite;

    Leftovers(Setup setup) {
        this.setup = setup;
        if (setup.stack() == Stack.ASPECT && setup.choice() != null) {
            unreset.add(setup.choice().variable());
        }
    }

    Set<Variable> unreset() {
        return Set.copyOf(unreset);
    }

    /** Returns why a connection that has not assigned the variable may read another value, or null. */
    @Nullable
    Difference differenceOf(Variable variable) {
        return inThisCall.get(variable);
    }

    /** Returns the isolation levels of all earlier statements, one of which has begun the branch. */
    Stream<Integer> levelsBefore(ConnectionModel connection) {
        return Stream.concat(usedLevels.stream(), connection.usedLevels.stream());
    }

    boolean mayHaveUndoneWrite() {
        return mayHaveUndoneWrite;
    }

    void onStep(Action action) {
        hasWritten |= action.writes();
        mayHaveUndoneWrite |= hasWritten && action.undoes();
    }

    void onClose(ConnectionModel connection) {
        usedLevels.addAll(connection.usedLevels);
        connection.assignedLocally.forEach(
                variable -> onSetInBranch(variable, Difference.LOCAL_SETTING_OUTLIVES_TRANSACTION));
        connection.assignedInTransaction.forEach(
                variable -> onSetInBranch(variable, Difference.SETTING_STAYS_IN_BRANCH));
        connection.assignments.forEach((variable, step) -> {
            if (!connection.hasOtherWork) {
                onSetAlone(variable);
            } else if (connection.changed().contains(variable) || unreset.contains(variable)) {
                unreset.add(variable);
                inThisCall.put(variable, Difference.SETTING_STAYS_WITH_CONNECTION);
                inLaterCalls.put(variable, Difference.SETTING_STAYS_WITH_CONNECTION);
            }
        });
    }

    private void onSetInBranch(Variable variable, Difference difference) {
        inThisCall.put(variable, difference);
        if (!setup.isPostgres() || variable != Variable.NOTE) {
            inLaterCalls.put(variable, difference);
        }
    }

    private void onSetAlone(Variable variable) {
        unreset.add(variable);
        inThisCall.remove(variable);
        inLaterCalls.put(variable, Difference.SETTING_ENDS_WITH_CALL);
    }

    void onEndOfCall() {
        inThisCall.clear();
        inThisCall.putAll(inLaterCalls);
    }
}
