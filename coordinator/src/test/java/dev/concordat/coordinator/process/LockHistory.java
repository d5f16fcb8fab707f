package dev.concordat.coordinator.process;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The calls for one lock, and the check that they are linearizable. Every acquisition has its own holder name, and the
 * tokens give the order of the grants, so no search is needed: the check places each grant and its end as early as the
 * calls allow, and fails if a call would then take effect outside its interval. A grant that no call saw lies in a gap.
 * Times are milliseconds of the one clock that all processes share. Thread-safe.
 */
final class LockHistory {

    /** The time from a call's invocation to its response. */
    record Span(long from, long to) {}

    /** What is known of one acquisition. */
    private static final class Tenure {
        final Set<Long> tokens = new TreeSet<>();
        long requested;
        long firstSeen = Long.MAX_VALUE;
        long lastSeen;
        long expires;
        long releaseRequested = Long.MAX_VALUE;
        long seenEnded = Long.MAX_VALUE;
    }

    private final Map<String, Tenure> tenures = new TreeMap<>();
    private final List<Span> free = new ArrayList<>();

    synchronized void requested(String holder, long at) {
        tenureOf(holder).requested = at;
    }

    /** A call saw the holder, in a refusal or in a view. */
    synchronized void held(String holder, Span call) {
        Tenure tenure = tenureOf(holder);
        tenure.firstSeen = Math.min(tenure.firstSeen, call.to());
        tenure.lastSeen = Math.max(tenure.lastSeen, call.from());
    }

    /** A call saw the holder with its token, and the time before which only a release ends it; 0 if not shown. */
    synchronized void held(String holder, long token, long expires, Span call) {
        held(holder, call);
        Tenure tenure = tenureOf(holder);
        tenure.tokens.add(token);
        tenure.expires = Math.max(tenure.expires, expires);
    }

    synchronized void releaseRequested(String holder, long at) {
        tenureOf(holder).releaseRequested = at;
    }

    /** A call showed that the holder no longer has the lock. */
    synchronized void ended(String holder, Span call) {
        Tenure tenure = tenureOf(holder);
        tenure.seenEnded = Math.min(tenure.seenEnded, call.to());
    }

    synchronized void free(Span call) {
        free.add(call);
    }

    synchronized long grants() {
        return tenures.values().stream()
                .filter(tenure -> !tenure.tokens.isEmpty())
                .count();
    }

    private Tenure tenureOf(String holder) {
        return tenures.computeIfAbsent(holder, first -> new Tenure());
    }

    /** Returns why the history is not linearizable, or empty if it is. */
    synchronized Optional<String> fault() {
        Map<Long, String> byToken = new TreeMap<>();
        for (Map.Entry<String, Tenure> each : tenures.entrySet()) {
            for (long token : each.getValue().tokens) {
                if (byToken.put(token, each.getKey()) != null
                        || each.getValue().tokens.size() > 1) {
                    return Optional.of("token " + token + " is not that of exactly one acquisition: " + each.getKey());
                }
            }
        }
        Queue<Span> unplaced = new PriorityQueue<>(Comparator.comparingLong(Span::to));
        unplaced.addAll(free);
        long previousEnd = 0;
        for (String holder : byToken.values()) {
            Tenure tenure = tenureOf(holder);
            long start = Math.max(previousEnd, tenure.requested);
            long end = Math.max(start, Math.max(tenure.lastSeen, Math.min(tenure.releaseRequested, tenure.expires)));
            // A read that returned before this tenure's end can only have found the lock free before its start.
            while (!unplaced.isEmpty() && unplaced.element().to() < end) {
                start = Math.max(start, unplaced.remove().from());
            }
            if (start > tenure.firstSeen) {
                return Optional.of(
                        holder + " was seen at " + tenure.firstSeen + ", but can hold the lock only from " + start);
            }
            if (end > tenure.seenEnded) {
                return Optional.of(holder + " had ended at " + tenure.seenEnded + ", but holds the lock until " + end);
            }
            previousEnd = end;
        }
        return Optional.empty();
    }
}
