package dev.concordat.coordinator.transaction;

/**
 * The state machine that a random run drives: {@link #PRODUCTION}, or a {@link Mutant} that breaks one of its rules.
 */
@FunctionalInterface
public interface StateMachineVariant {

    StateMachineVariant PRODUCTION = Protocol::apply;

    Transition apply(CoordinatorState state, Command command, LogTime timestamp);

    /** Returns the state after a restart from its snapshot. */
    default CoordinatorState restarted(CoordinatorState state) {
        return CoordinatorState.restore(
                        state.policy(),
                        state.now(),
                        state.horizon(),
                        state.table().lostUntil(),
                        state.nodes(),
                        state.table().byId().values(),
                        state.table().summaries().blocks(),
                        state.directory().instances().values().stream()
                                .flatMap(existing -> existing.values().stream())
                                .toList(),
                        state.directory().outages())
                .withRestoredLocks(LockTable.of(
                        state.locks().locks(),
                        state.locks().waiters(),
                        state.locks().counters(),
                        state.locks().recent()));
    }

    /** Returns the state of a cluster restored from a backup. */
    default CoordinatorState restored(CoordinatorState backup, LogTime lostUntil) {
        return backup.restoredFromBackup(lostUntil);
    }
}
