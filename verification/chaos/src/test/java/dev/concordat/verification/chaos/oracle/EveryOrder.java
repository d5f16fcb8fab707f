package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.List;

/**
 * A brute-force checker that tries every order of the calls. It is the reference for {@link Linearization} on small
 * histories.
 */
final class EveryOrder {

    private EveryOrder() {}

    /** Whether some order of the calls explains the responses. */
    static boolean explains(List<Observation> calls) {
        return explains(
                Register.ABSENT,
                calls.stream().filter(call -> call.seen() != Seen.REFUSED).toList());
    }

    private static boolean explains(Register state, List<Observation> left) {
        if (left.stream().allMatch(call -> call.seen() == Seen.UNKNOWN)) {
            return true;
        }
        for (Register alone : state.alone()) {
            if (explains(alone, left)) {
                return true;
            }
        }
        for (Observation next : left) {
            List<Observation> rest = new ArrayList<>(left);
            rest.remove(next);
            boolean first = rest.stream()
                    .noneMatch(other -> other.seen() != Seen.UNKNOWN && other.returnedNanos() < next.invokedNanos());
            if (first) {
                for (Register after : state.after(next.operation(), next.seen())) {
                    if (explains(after, rest)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
