package dev.concordat.participant.internal.jdbc.purge;

import dev.concordat.participant.internal.jdbc.purge.PurgedTable.Cursor;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The parts of an index that this pass of a purge has yet to read, and those for the next pass. The last part is open-ended.
 * Initially that is the whole index. Not thread-safe.
 */
final class UnreadIndexRanges {

    private record Range(String first, String last) {}

    private Deque<Range> current = new ArrayDeque<>();
    private Deque<Range> next = new ArrayDeque<>();
    private String openEnd = "";
    private String nextOpenEnd = "";
    private Cursor cursor = Cursor.START;
    private int batch;

    /** The batch that last added to {@link #next}. Adjacent batches share a range, which limits the memory. */
    private int revisitedBatch;

    Cursor cursor() {
        return cursor;
    }

    boolean isAtStartOfPass() {
        return batch == 0;
    }

    /** Includes a position of the current batch in the next pass. */
    void revisit(String position) {
        boolean extend = !next.isEmpty() && batch - revisitedBatch <= 1;
        next.addLast(new Range(extend ? next.removeLast().first() : position, position));
        revisitedBatch = batch;
    }

    /** Lets the open-ended part of the next pass begin at this position, or later. */
    void settle(String position) {
        if (position.compareTo(nextOpenEnd) > 0) {
            nextOpenEnd = position;
        }
    }

    /** Ends a batch that has read up to {@code reached}, and moves to the next part that is left. */
    void advance(Cursor reached) {
        while (!current.isEmpty() && current.getFirst().last().compareTo(reached.value()) < 0) {
            current.removeFirst();
        }
        boolean skips = firstOfPass().value().compareTo(reached.value()) > 0;
        cursor = skips ? firstOfPass() : reached;
        // A range must not span the skipped rows.
        batch += skips ? 2 : 1;
    }

    /** Starts the next pass. */
    void endPass() {
        current = next;
        next = new ArrayDeque<>();
        openEnd = nextOpenEnd;
        cursor = firstOfPass();
        batch = 0;
    }

    private Cursor firstOfPass() {
        String first = current.isEmpty() ? openEnd : current.getFirst().first();
        return new Cursor(first.compareTo(openEnd) < 0 ? first : openEnd, true);
    }
}
