package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.transaction.PropertyViolation;
import dev.concordat.protocol.TransactionId;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the victims of a {@link DeadlockRun} with the cycles that really existed. */
final class DeadlockChecks {

    private static final long LONGEST_CYCLE = 2_000;

    private final Set<Set<TransactionId>> existed = new LinkedHashSet<>();
    private final Set<TransactionId> victims = new TreeSet<>();
    private Map<Set<TransactionId>, Long> existingSince = Map.of();

    /** Records the cycles of the true wait-for graph. None may last long after {@code calmSince}. */
    void observe(Map<TransactionId, Set<TransactionId>> waits, long now, long calmSince) {
        Set<Set<TransactionId>> cycles = new LinkedHashSet<>();
        waits.keySet().forEach(start -> search(waits, List.of(start), cycles));
        existed.addAll(cycles);
        Map<Set<TransactionId>, Long> before = existingSince;
        existingSince =
                cycles.stream().collect(Collectors.toMap(cycle -> cycle, cycle -> before.getOrDefault(cycle, now)));
        existingSince.forEach((cycle, since) -> {
            if (now - Math.max(since, calmSince) > LONGEST_CYCLE) {
                throw new PropertyViolation("L9: the cycle " + cycle + " is not broken");
            }
        });
    }

    private static void search(
            Map<TransactionId, Set<TransactionId>> waits, List<TransactionId> path, Set<Set<TransactionId>> cycles) {
        for (TransactionId next : waits.getOrDefault(path.getLast(), Set.of())) {
            if (next.equals(path.getFirst())) {
                cycles.add(new TreeSet<>(path));
            } else if (!path.contains(next)) {
                search(waits, Stream.concat(path.stream(), Stream.of(next)).toList(), cycles);
            }
        }
    }

    /** Requires a new victim to be the youngest of a cycle that existed, and in which no transaction is decided. */
    void chosen(TransactionId victim, Predicate<TransactionId> isDecided) {
        if (victims.add(victim)
                && existed.stream()
                        .noneMatch(cycle -> Collections.max(cycle).equals(victim)
                                && cycle.stream().noneMatch(isDecided))) {
            throw new PropertyViolation("S27: " + victim + " is the youngest of no undecided cycle among " + existed);
        }
    }

    int victims() {
        return victims.size();
    }
}
