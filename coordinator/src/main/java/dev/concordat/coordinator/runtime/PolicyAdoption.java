package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Policy;

/** Writes a new leader's configured policy to the log, so that all replicas apply the same limits. */
public final class PolicyAdoption implements AppliedListener {

    private final Policy configured;
    private final Proposer proposer;

    public PolicyAdoption(Policy configured, Proposer proposer) {
        this.configured = configured;
        this.proposer = proposer;
    }

    /** The next leader repeats a failed attempt. Until then, the previous policy applies. */
    @Override
    public void onLeaderReady(CoordinatorState state) {
        if (!state.policy().equals(configured)) {
            var ignored = proposer.submit(new Command.AdoptPolicy(configured));
        }
    }
}
