package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.runtime.SteppedCoordinator;

/** The faults that the mutation injects into a node's flows. */
record NodeMutations(SimulationContext context) implements SteppedCoordinator.InjectedBugs {

    @Override
    public boolean forgetsIndeterminateAppend() {
        return context.is(Mutation.FORGETS_INDETERMINATE_APPEND);
    }

    @Override
    public boolean respondsFromDryRun() {
        return context.is(Mutation.RESPONDS_FROM_DRY_RUN);
    }

    @Override
    public boolean abortsWithoutAnEntry() {
        return context.is(Mutation.ABORTS_WITHOUT_AN_ENTRY);
    }

    @Override
    public boolean presumesAbort() {
        return context.is(Mutation.PRESUMES_ABORT_WITHOUT_AN_ENTRY);
    }

    @Override
    public boolean treatsTimeoutAsYes() {
        return context.is(Mutation.TREATS_TIMEOUT_AS_YES);
    }
}
