package dev.concordat.coordinator.simulation;

import dev.concordat.participant.branch.BranchKey;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Counts the network calls of all parties per second, because L11 forbids a retry storm. */
final class CallRate {

    private static final int SECOND = 1_000;

    private final Map<String, Integer> attempts = new HashMap<>();
    private int[] bySecond = new int[64];
    private long current;

    void recordCall(long now) {
        int second = (int) (now / SECOND);
        if (second >= bySecond.length) {
            bySecond = Arrays.copyOf(bySecond, 2 * second);
        }
        bySecond[second]++;
    }

    /** Returns the number of calls in a span of whole seconds. */
    int between(long from, long to) {
        int sum = 0;
        for (int second = (int) (from / SECOND); second < Math.min(to / SECOND, bySecond.length); second++) {
            sum += bySecond[second];
        }
        return sum;
    }

    /** Records that the node delivers to the branch, and returns how often it has done so in this second. */
    int recordDelivery(String node, BranchKey branch, long now) {
        long second = now / SECOND;
        if (second != current) {
            current = second;
            attempts.clear();
        }
        return attempts.merge(node + branch, 1, Integer::sum);
    }
}
