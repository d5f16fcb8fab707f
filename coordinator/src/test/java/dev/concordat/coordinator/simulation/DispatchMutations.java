package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.dispatch.SteppedDispatcher;
import java.util.function.Predicate;

/** The faults that the mutation injects into a node's deliveries. */
record DispatchMutations(Predicate<Mutation> isActive) implements SteppedDispatcher.InjectedBugs {

    @Override
    public boolean dropsOutstandingDeliveries() {
        return isActive.test(Mutation.DROPS_OUTSTANDING_DELIVERIES);
    }

    @Override
    public boolean treatsTimeoutAsDone() {
        return isActive.test(Mutation.TREATS_TIMEOUT_AS_DONE);
    }

    @Override
    public boolean treatsRetryAsDone() {
        return isActive.test(Mutation.TREATS_RETRY_AS_DONE);
    }

    @Override
    public boolean treatsHazardAsDone() {
        return isActive.test(Mutation.TREATS_HAZARD_AS_DONE);
    }

    @Override
    public boolean neverReports() {
        return isActive.test(Mutation.NEVER_REPORTS);
    }

    @Override
    public boolean sendsAbortToAnyInstance() {
        return isActive.test(Mutation.SENDS_ABORT_TO_ANY_INSTANCE);
    }
}
