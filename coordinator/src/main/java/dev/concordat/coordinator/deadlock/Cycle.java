package dev.concordat.coordinator.deadlock;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Transactions that each wait for the next, and the last for the first. */
record Cycle(List<WaitEdge> edges) {

    private static final int MAX_DESCRIPTION = 900;

    /** Whether all waits existed at one moment. Reports of different moments can show a cycle that never existed. */
    boolean isConfirmed() {
        return !edges.stream()
                .map(WaitEdge::seen)
                .reduce(Sighting::and)
                .orElseThrow()
                .isEmpty();
    }

    /** Returns the wait of the transaction with the greatest id: the youngest, and the same on every leader. */
    WaitEdge victim() {
        return Collections.max(edges, Comparator.comparing(WaitEdge::waiter));
    }

    /** Describes the cycle, beginning with the victim. */
    String describe() {
        List<WaitEdge> ordered = new ArrayList<>(edges);
        Collections.rotate(ordered, -edges.indexOf(victim()));
        String text = ordered.stream()
                .map(edge -> edge.waiter() + " waits for " + edge.holder() + " on " + edge.resource())
                .collect(Collectors.joining("; "));
        return text.length() <= MAX_DESCRIPTION ? text : text.substring(0, MAX_DESCRIPTION) + "...";
    }

    /** Returns cycles such that removing their victims leaves none. No victim is part of a later cycle. */
    static List<Cycle> among(Collection<WaitEdge> edges) {
        Map<TransactionId, List<WaitEdge>> waiting = new TreeMap<>();
        edges.forEach(edge ->
                waiting.computeIfAbsent(edge.waiter(), id -> new ArrayList<>()).add(edge));
        List<Cycle> cycles = new ArrayList<>();
        while (!waiting.isEmpty()) {
            walk(waiting).ifPresent(cycle -> {
                cycles.add(cycle);
                waiting.remove(cycle.victim().waiter());
            });
        }
        return cycles;
    }

    /** Searches depth first from one transaction, and removes those that lead to no cycle. */
    private static Optional<Cycle> walk(Map<TransactionId, List<WaitEdge>> waiting) {
        List<WaitEdge> path = new ArrayList<>();
        Map<TransactionId, Integer> positions = new HashMap<>();
        TransactionId current = waiting.keySet().iterator().next();
        while (true) {
            positions.put(current, path.size());
            Optional<WaitEdge> next = waiting.getOrDefault(current, List.of()).stream()
                    .filter(edge -> waiting.containsKey(edge.holder()))
                    .findFirst();
            if (next.isEmpty()) {
                waiting.remove(current);
                if (path.isEmpty()) {
                    return Optional.empty();
                }
                current = path.removeLast().waiter();
                continue;
            }
            path.add(next.get());
            current = next.get().holder();
            Integer start = positions.get(current);
            if (start != null) {
                return Optional.of(new Cycle(List.copyOf(path.subList(start, path.size()))));
            }
        }
    }
}
