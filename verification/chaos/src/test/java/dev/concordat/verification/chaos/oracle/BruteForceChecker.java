package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.List;

/**
 * A brute-force checker that tries every order of the calls. It is the reference for {@link Linearization} on small
 * histories.
 */
final class BruteForceChecker {

    private BruteForceChecker() {}

    /** Whether some order of the calls explains the responses. */
    static boolean isLinearizable(List<Observation> calls) {
        return isLinearizable(
                Register.ABSENT,
                calls.stream()
                        .filter(call -> call.result() != ObservedResult.REFUSED)
                        .toList());
    }

    private static boolean isLinearizable(Register state, List<Observation> left) {
        if (left.stream().allMatch(call -> call.result() == ObservedResult.UNKNOWN)) {
            return true;
        }
        for (Register alone : state.afterTimeout()) {
            if (isLinearizable(alone, left)) {
                return true;
            }
        }
        for (Observation next : left) {
            List<Observation> rest = new ArrayList<>(left);
            rest.remove(next);
            boolean first = rest.stream()
                    .noneMatch(other ->
                            other.result() != ObservedResult.UNKNOWN && other.returnedNanos() < next.invokedNanos());
            if (first) {
                for (Register after : state.after(next.operation(), next.result())) {
                    if (isLinearizable(after, rest)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
