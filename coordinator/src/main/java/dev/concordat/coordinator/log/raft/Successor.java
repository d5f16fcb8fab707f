package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.Comparator;

/**
 * The leader's view of a follower that could take over from it.
 *
 * @param responsive whether it has responded within an election timeout
 * @param missingEntries how many of the leader's entries it lacks
 * @param uptime how long it has responded without interruption
 */
record Successor(String node, boolean responsive, long missingEntries, Duration uptime) {

    /** Under load a healthy follower lacks some entries. It receives this many well within the transfer's timeout. */
    static final long MAX_MISSING_ENTRIES = 100;

    /**
     * Prefers the follower that has run longest, among those that can take over immediately. A JVM that has just
     * started is slow enough to lose its leadership again.
     */
    static final Comparator<Successor> BEST_FIRST = Comparator.comparing(Successor::responsive)
            .thenComparing(successor -> successor.missingEntries() <= MAX_MISSING_ENTRIES)
            .thenComparing(Successor::uptime)
            .reversed()
            .thenComparingLong(Successor::missingEntries);
}
