package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.LockName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Determines the holders that block a waiter: those that have one of its locks, or block an earlier waiter for one of its
 * free locks (R13).
 *
 * <p>One instance visits each waiter at most once, and only if a query depends on it. Between queries, the table may
 * change only by grants in order of arrival. A set of blockers has a bit for each holder that waits itself, and so is at
 * most 65 words long.
 */
final class LockBlockers {

    private final List<LockHolder> holders = new ArrayList<>();
    private final Map<LockHolder, Integer> bits = new LinkedHashMap<>();
    private final Map<LockWaiter, BitSet> visited = new TreeMap<>();
    private final BitSet listed = new BitSet();

    /**
     * Whether the holder blocks the waiter.
     *
     * @param holder has a request in the queue, unless all queries are for this holder
     */
    boolean blocks(LockTable table, LockHolder holder, LockWaiter waiter) {
        int bit = bitOf(holder);
        return blockersOf(table, waiter).get(bit);
    }

    /** Returns the waiter's blockers that wait themselves, except those that an earlier call returned. */
    List<LockHolder> listNewBlockers(LockTable table, LockWaiter waiter) {
        BitSet unlisted = (BitSet) blockersOf(table, waiter).clone();
        unlisted.andNot(listed);
        listed.or(unlisted);
        return unlisted.stream().mapToObj(holders::get).toList();
    }

    private BitSet blockersOf(LockTable table, LockWaiter waiter) {
        Map<LockWaiter, Set<LockWaiter>> predecessors = new TreeMap<>();
        Deque<LockWaiter> pending = new ArrayDeque<>(List.of(waiter));
        while (!pending.isEmpty()) {
            LockWaiter next = pending.remove();
            if (!visited.containsKey(next)) {
                Set<LockWaiter> ahead = visit(table, next);
                predecessors.put(next, ahead);
                pending.addAll(ahead);
            }
        }
        // In order of arrival, so that the blockers of each predecessor are complete.
        predecessors.forEach((later, ahead) ->
                ahead.forEach(earlier -> visitedBlockers(later).or(visitedBlockers(earlier))));
        return visitedBlockers(waiter);
    }

    /** Records the holders of the waiter's locks, and returns the waiters directly ahead of it for its free ones. */
    private Set<LockWaiter> visit(LockTable table, LockWaiter waiter) {
        BitSet blockers = new BitSet();
        Set<LockWaiter> ahead = new TreeSet<>();
        for (LockName name : waiter.names()) {
            Lock lock = table.find(name);
            if (lock == null) {
                Optional.ofNullable(table.queue().byName().get(name).lower(waiter))
                        .ifPresent(ahead::add);
            } else if (!lock.holder().equals(waiter.holder())
                    && (bits.containsKey(lock.holder())
                            || table.waitingHolders().contains(lock.holder()))) {
                blockers.set(bitOf(lock.holder()));
            }
        }
        visited.put(waiter, blockers);
        return ahead;
    }

    private BitSet visitedBlockers(LockWaiter waiter) {
        return Objects.requireNonNull(visited.get(waiter));
    }

    private int bitOf(LockHolder holder) {
        return bits.computeIfAbsent(holder, first -> {
            holders.add(holder);
            return bits.size();
        });
    }
}
