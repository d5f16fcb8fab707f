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

    private final List<Observation> completed;
    private final List<Observation> indeterminate;
    private final Set<Position> deadEnds = new HashSet<>();
    private Position furthest = new Position(new BitSet(), Register.ABSENT);

    private record Position(BitSet placed, Register state) {}

    private Linearization(List<Observation> calls) {
        this.completed = calls.stream()
                .filter(call -> isInformative(call.result()))
                .sorted(Comparator.comparingLong(Observation::invokedNanos))
                .toList();
        this.indeterminate = calls.stream()
                .filter(call -> call.result() == ObservedResult.UNKNOWN)
                .toList();
    }

    /**
     * Returns why no linearization exists, or empty if one does. Rejected calls are guaranteed to have had no effect.
     */
    static Optional<String> findViolation(List<Observation> calls) {
        Linearization search = new Linearization(calls);
        return search.isLinearizable(new Position(new BitSet(), Register.ABSENT))
                ? Optional.empty()
                : Optional.of(search.explanation());
    }

    private static boolean isInformative(ObservedResult result) {
        return result.isDecision() || result.isUndecided() || result == ObservedResult.DECIDED;
    }

    private boolean isLinearizable(Position from) {
        Position position = placeReadOnlyCalls(from);
        if (position.placed().cardinality() > furthest.placed().cardinality()) {
            furthest = position;
        }
        if (position.placed().cardinality() == completed.size()) {
            return true;
        }
        if (!deadEnds.add(position)) {
            return false;
        }
        return next(position).stream().anyMatch(this::isLinearizable);
    }

    /** Places all calls that can be next and do not change the state, because they never block another call. */
    private Position placeReadOnlyCalls(Position from) {
        BitSet placed = (BitSet) from.placed().clone();
        for (boolean moved = true; moved; ) {
            moved = false;
            long earliestReturn = earliestReturn(placed);
            for (int i = placed.nextClearBit(0); i < completed.size(); i = placed.nextClearBit(i + 1)) {
                Observation call = completed.get(i);
                if (call.invokedNanos() <= earliestReturn
                        && from.state().after(call.operation(), call.result()).contains(from.state())) {
                    placed.set(i);
                    moved = true;
                }
            }
        }
        return new Position(placed, from.state());
    }

    private List<Position> next(Position position) {
        List<Position> next = new ArrayList<>();
        long earliestReturn = earliestReturn(position.placed());
        for (int i = position.placed().nextClearBit(0);
                i < completed.size();
                i = position.placed().nextClearBit(i + 1)) {
            Observation call = completed.get(i);
            if (call.invokedNanos() <= earliestReturn) {
                BitSet placed = (BitSet) position.placed().clone();
                placed.set(i);
                position.state()
                        .after(call.operation(), call.result())
                        .forEach(state -> next.add(new Position(placed, state)));
            }
        }
        // A state is never re-entered, so the search need not track which unanswered calls it has used.
        for (Observation call : indeterminate) {
            if (call.invokedNanos() <= earliestReturn) {
                position.state()
                        .after(call.operation(), ObservedResult.UNKNOWN)
                        .forEach(state -> next.add(new Position(position.placed(), state)));
            }
        }
        position.state().afterTimeout().forEach(state -> next.add(new Position(position.placed(), state)));
        return next;
    }

    /** Returns the earliest completion of an unplaced call. Only a call invoked by then can be next. */
    private long earliestReturn(BitSet placed) {
        long earliestReturn = Long.MAX_VALUE;
        for (int i = placed.nextClearBit(0); i < completed.size(); i = placed.nextClearBit(i + 1)) {
            earliestReturn = Math.min(earliestReturn, completed.get(i).returnedNanos());
        }
        return earliestReturn;
    }

    private String explanation() {
        long earliestReturn = earliestReturn(furthest.placed());
        List<Observation> stuck = new ArrayList<>();
        for (int i = furthest.placed().nextClearBit(0);
                i < completed.size();
                i = furthest.placed().nextClearBit(i + 1)) {
            if (completed.get(i).invokedNanos() <= earliestReturn) {
                stuck.add(completed.get(i));
            }
        }
        return "no order of the calls explains the answers: %d of %d fit and leave it %s, but then comes one of %s"
                .formatted(furthest.placed().cardinality(), completed.size(), furthest.state(), stuck);
    }
}
