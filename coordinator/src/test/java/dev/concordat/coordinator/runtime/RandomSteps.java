package dev.concordat.coordinator.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Runs the steps of a simulation in an order that the seed determines, and decides where faults occur. */
final class RandomSteps {

    private final SplittableRandom random;
    private final List<Runnable> steps = new ArrayList<>();
    private boolean anyFault;

    RandomSteps(long seed) {
        this.random = new SplittableRandom(seed);
    }

    void add(Runnable step) {
        steps.add(step);
    }

    /** Adds a step that many later ones may overtake. */
    void addLate(Runnable step) {
        add(oneIn(6) ? step : () -> addLate(step));
    }

    void runAll() {
        while (!steps.isEmpty()) {
            steps.remove(below(steps.size())).run();
        }
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    long nextLong() {
        return random.nextLong();
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    /** Like {@link #oneIn}, for a fault that may abort the transaction. */
    boolean fault(int cases) {
        boolean occurs = oneIn(cases);
        anyFault |= occurs;
        return occurs;
    }

    boolean hasHadFault() {
        return anyFault;
    }
}
