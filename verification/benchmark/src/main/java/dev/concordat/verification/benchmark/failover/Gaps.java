package dev.concordat.verification.benchmark.failover;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Computes how long clients went without a successful commit. Pure. */
final class Gaps {

    private Gaps() {}

    /**
     * Returns the longest interval between two successive commits of any clients that ends after {@code from}.
     *
     * @param calls the calls of that period and some earlier ones, in any order
     * @return the interval in nanoseconds
     */
    static long ofCluster(List<Call> calls, long from, long to) {
        return longest(calls.stream().filter(Call::committed).mapToLong(Call::end), from, to);
    }

    /** Returns the same for the times of the commits. */
    static long longest(LongStream commits, long from, long to) {
        long longest = 0;
        long last = from;
        for (long end : commits.sorted().toArray()) {
            if (end <= from) {
                last = end;
            } else if (end <= to) {
                longest = Math.max(longest, end - last);
                last = end;
            }
        }
        return Math.max(longest, to - last);
    }

    /** Returns the longest such interval of any single client. */
    static long ofWorstClient(List<Call> calls, long from, long to) {
        return calls.stream().collect(Collectors.groupingBy(Call::client)).values().stream()
                .map(own -> ofCluster(own, from, to))
                .max(Comparator.naturalOrder())
                .orElse(to - from);
    }
}
