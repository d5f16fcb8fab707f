package dev.concordat.coordinator.deadlock;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Transactions that each wait for the next, and the last for the first. */
record Cycle(List<WaitEdge> edges) {

    private static final int MAX_DESCRIPTION = 900;

    /** Whether all waits existed at one moment. Reports of different moments can show a cycle that never existed. */
    boolean isConfirmed() {
        return !edges.stream()
                .map(WaitEdge::observed)
                .reduce(ObservedInterval::intersect)
                .orElseThrow()
                .isEmpty();
    }

    /**
     * Returns the wait of the transaction with the greatest id: the youngest, and the same on every leader. A request
     * that is only ahead in a queue does not count, because the next one may close the same cycle.
     */
    WaitEdge victim() {
        return youngest(edge -> edge.from().request() == null).orElseThrow();
    }

    Optional<WaitEdge> youngest(Predicate<WaitEdge> eligible) {
        return edges.stream().filter(eligible).max(Comparator.comparing(WaitEdge::waiter));
    }

    /** Describes the cycle, beginning with the given wait. */
    String describe(WaitEdge first, Function<TransactionId, String> names) {
        List<WaitEdge> ordered = new ArrayList<>(edges);
        Collections.rotate(ordered, -edges.indexOf(first));
        String text = ordered.stream()
                .map(edge -> names.apply(edge.waiter()) + " waits for " + names.apply(edge.holder()) + " on "
                        + edge.resource().get())
                .collect(Collectors.joining("; "));
        return text.length() <= MAX_DESCRIPTION ? text : text.substring(0, MAX_DESCRIPTION) + "...";
    }
}
