package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the calls for one transaction are linearizable: each takes effect between its invocation and its
 * completion, and each response follows from the earlier calls. It uses Wing and Gong's search and memoizes dead ends.
 * A call without a response may take effect at any time after its invocation, or never. Not thread-safe.
 */
final class Linearization {

    private final List<Observation> answered;
    private final List<Observation> unanswered;
    private final Set<Position> hopeless = new HashSet<>();
    private Position furthest = new Position(new BitSet(), Register.ABSENT);

    private record Position(BitSet placed, Register state) {}

    private Linearization(List<Observation> calls) {
        this.answered = calls.stream()
                .filter(call -> isTelling(call.seen()))
                .sorted(Comparator.comparingLong(Observation::invokedNanos))
                .toList();
        this.unanswered =
                calls.stream().filter(call -> call.seen() == Seen.UNKNOWN).toList();
    }

    /**
     * Returns why no linearization exists, or empty if one does. Rejected calls are guaranteed to have had no effect.
     */
    static Optional<String> fault(List<Observation> calls) {
        Linearization search = new Linearization(calls);
        return search.isPossible(new Position(new BitSet(), Register.ABSENT))
                ? Optional.empty()
                : Optional.of(search.explanation());
    }

    private static boolean isTelling(Seen seen) {
        return seen.isDecision() || seen.isUndecided() || seen == Seen.DECIDED;
    }

    private boolean isPossible(Position from) {
        Position here = settled(from);
        if (here.placed().cardinality() > furthest.placed().cardinality()) {
            furthest = here;
        }
        if (here.placed().cardinality() == answered.size()) {
            return true;
        }
        if (!hopeless.add(here)) {
            return false;
        }
        return next(here).stream().anyMatch(this::isPossible);
    }

    /** Places all calls that can be next and do not change the state, because they never block another call. */
    private Position settled(Position from) {
        BitSet placed = (BitSet) from.placed().clone();
        for (boolean moved = true; moved; ) {
            moved = false;
            long bound = bound(placed);
            for (int i = placed.nextClearBit(0); i < answered.size(); i = placed.nextClearBit(i + 1)) {
                Observation call = answered.get(i);
                if (call.invokedNanos() <= bound
                        && from.state().after(call.operation(), call.seen()).contains(from.state())) {
                    placed.set(i);
                    moved = true;
                }
            }
        }
        return new Position(placed, from.state());
    }

    private List<Position> next(Position here) {
        List<Position> next = new ArrayList<>();
        long bound = bound(here.placed());
        for (int i = here.placed().nextClearBit(0);
                i < answered.size();
                i = here.placed().nextClearBit(i + 1)) {
            Observation call = answered.get(i);
            if (call.invokedNanos() <= bound) {
                BitSet placed = (BitSet) here.placed().clone();
                placed.set(i);
                here.state()
                        .after(call.operation(), call.seen())
                        .forEach(state -> next.add(new Position(placed, state)));
            }
        }
        // A state is never re-entered, so the search need not track which unanswered calls it has used.
        for (Observation call : unanswered) {
            if (call.invokedNanos() <= bound) {
                here.state()
                        .after(call.operation(), Seen.UNKNOWN)
                        .forEach(state -> next.add(new Position(here.placed(), state)));
            }
        }
        here.state().alone().forEach(state -> next.add(new Position(here.placed(), state)));
        return next;
    }

    /** Returns the earliest completion of an unplaced call. Only a call invoked by then can be next. */
    private long bound(BitSet placed) {
        long bound = Long.MAX_VALUE;
        for (int i = placed.nextClearBit(0); i < answered.size(); i = placed.nextClearBit(i + 1)) {
            bound = Math.min(bound, answered.get(i).returnedNanos());
        }
        return bound;
    }

    private String explanation() {
        long bound = bound(furthest.placed());
        List<Observation> stuck = new ArrayList<>();
        for (int i = furthest.placed().nextClearBit(0);
                i < answered.size();
                i = furthest.placed().nextClearBit(i + 1)) {
            if (answered.get(i).invokedNanos() <= bound) {
                stuck.add(answered.get(i));
            }
        }
        return "no order of the calls explains the answers: %d of %d fit and leave it %s, but then comes one of %s"
                .formatted(furthest.placed().cardinality(), answered.size(), furthest.state(), stuck);
    }
}
