package dev.concordat.verification.chaos.schedule;

import java.util.List;

/** A sequence of faults, after which the system is healed and verified. */
public record Round(List<Step> steps) {

    public Round {
        steps = List.copyOf(steps);
    }

    /** Returns the time at which the last fault ends. */
    public int seconds() {
        return steps.stream().mapToInt(Step::endSeconds).max().orElse(0);
    }
}
