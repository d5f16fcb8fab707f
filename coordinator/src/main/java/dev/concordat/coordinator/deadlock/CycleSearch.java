package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.transaction.LockWait.Vertex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds cycles such that removing their victims leaves none. No victim is part of a later cycle. The search is depth
 * first, and takes a number of steps that is linear in the edges; if many long cycles overlap, it leaves some to the next
 * search.
 */
final class CycleSearch {

    private static final int STEPS_PER_EDGE = 16;

    /** The edges that may still lead to a cycle. A vertex on the path is left through its first one. */
    private final Map<Vertex, Deque<WaitEdge>> remaining = new LinkedHashMap<>();

    private final List<WaitEdge> path = new ArrayList<>();
    private final Map<Vertex, Integer> positions = new HashMap<>();
    private final List<Cycle> cycles = new ArrayList<>();
    private long steps;

    CycleSearch(Collection<WaitEdge> edges) {
        edges.forEach(edge -> remaining
                .computeIfAbsent(edge.from(), first -> new ArrayDeque<>())
                .add(edge));
        while (!remaining.isEmpty() && steps < (long) STEPS_PER_EDGE * edges.size()) {
            step();
        }
    }

    List<Cycle> cycles() {
        return cycles;
    }

    long steps() {
        return steps;
    }

    private void step() {
        steps++;
        Vertex current = path.isEmpty()
                ? remaining.keySet().iterator().next()
                : path.getLast().to();
        Deque<WaitEdge> edges = Objects.requireNonNull(remaining.get(current));
        WaitEdge next = edges.peek();
        if (next == null) {
            remove(current, path.size());
        } else if (!remaining.containsKey(next.to())) {
            edges.remove();
        } else {
            follow(next);
        }
    }

    private void follow(WaitEdge edge) {
        positions.put(edge.from(), path.size());
        path.add(edge);
        Integer start = positions.get(edge.to());
        if (start != null) {
            Cycle cycle = new Cycle(List.copyOf(path.subList(start, path.size())));
            steps += cycle.edges().size();
            cycles.add(cycle);
            Vertex victim = cycle.victim().from();
            remove(victim, Objects.requireNonNull(positions.get(victim)));
        }
    }

    /** Removes the vertex at this position of the path, and returns to the one before it. */
    private void remove(Vertex vertex, int position) {
        remaining.remove(vertex);
        while (path.size() > Math.max(0, position - 1)) {
            positions.remove(path.removeLast().from());
        }
    }
}
