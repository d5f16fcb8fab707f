package dev.concordat.verification.sagas;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A random saga whose steps are named {@code s0}, {@code s1} and so on, in their order.
 *
 * @param requests the scripts of an {@link Agency}; each but the last suspends the saga
 * @param keyed whether the requests have idempotency keys, and are sent more than once
 */
record SagaPlan(String trip, List<String> requests, int steps, boolean fails, boolean keyed) {

    static SagaPlan generate(String trip, Random random, List<Integer> ports) {
        List<String> requests = new ArrayList<>();
        int steps = 2 + random.nextInt(4);
        StringBuilder scripts = new StringBuilder();
        for (int step = 0; step < steps; step++) {
            if (step > 0 && random.nextInt(10) == 0) {
                requests.add(scripts + ", suspend");
                scripts.setLength(0);
            } else if (step > 0) {
                scripts.append(random.nextInt(3) == 0 ? " " : ", ");
            }
            if (random.nextInt(4) > 0) {
                scripts.append('@')
                        .append(ports.get(random.nextInt(ports.size())))
                        .append(' ');
            }
            scripts.append('s').append(step);
        }
        boolean fails = random.nextInt(5) > 0;
        if (fails) {
            scripts.append(random.nextInt(4) == 0 ? " fail" : ", fail");
        }
        requests.add(scripts.toString());
        return new SagaPlan(trip, requests, steps, fails, random.nextBoolean());
    }

    /** Checks the saga's journal against its decision. */
    void verify(List<String> journal, boolean committed) {
        int tried = committed
                ? steps
                : (int) journal.stream()
                        .filter(entry -> entry.startsWith("try"))
                        .count();
        List<String> expected = new ArrayList<>();
        IntStream.range(0, tried).forEach(i -> expected.add("try s" + i));
        IntStream.range(0, tried)
                .forEach(i -> expected.add(committed ? "confirm s" + i : "cancel s" + (tried - 1 - i) + " after " + i));
        if (committed) {
            assertThat(fails).as("%s", this).isFalse();
            assertThat(journal).as("%s", this).containsExactlyInAnyOrderElementsOf(expected);
        } else {
            assertThat(journal).as("%s", this).isEqualTo(expected);
        }
    }
}
