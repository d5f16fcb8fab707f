package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.dispatch.SteppedDispatcher;

/** The faults that the mutation injects into a node's deliveries. */
record DispatchMutations(SimulationContext context) implements SteppedDispatcher.InjectedBugs {

    @Override
    public boolean dropsOutstandingDeliveries() {
        return context.is(Mutation.DROPS_OUTSTANDING_DELIVERIES);
    }

    @Override
    public boolean treatsTimeoutAsDone() {
        return context.is(Mutation.TREATS_TIMEOUT_AS_DONE);
    }

    @Override
    public boolean treatsRetryAsDone() {
        return context.is(Mutation.TREATS_RETRY_AS_DONE);
    }

    @Override
    public boolean treatsHazardAsDone() {
        return context.is(Mutation.TREATS_HAZARD_AS_DONE);
    }

    @Override
    public boolean neverReports() {
        return context.is(Mutation.NEVER_REPORTS);
    }

    @Override
    public boolean sendsAbortToAnyInstance() {
        return context.is(Mutation.SENDS_ABORT_TO_ANY_INSTANCE);
    }
}
