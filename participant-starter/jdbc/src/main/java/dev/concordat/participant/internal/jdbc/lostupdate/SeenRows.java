package dev.concordat.participant.internal.jdbc.lostupdate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The rows of one shape that a caller has read. Requires the lock of its {@link History}. */
final class SeenRows {

    private final RowShape shape;
    private final TransactionTrace.Moment firstReadAt;
    private final List<SeenRow> rows = new ArrayList<>();
    private final Map<List<String>, Index> indexes = new HashMap<>(2);
    private TransactionTrace.Moment lastReadAt;
    private boolean complete = true;

    private static final class Index {
        final Map<Long, List<SeenRow>> rows = new HashMap<>();
        int size;

        /** A loop may read one row thousands of times. */
        void add(long key, SeenRow row) {
            List<SeenRow> equal = rows.computeIfAbsent(key, any -> new ArrayList<>(1));
            while (!equal.isEmpty() && row.replaces(equal.getLast())) {
                equal.removeLast();
            }
            equal.add(row);
        }
    }

    SeenRows(RowShape shape, TransactionTrace.Moment firstReadAt) {
        this.shape = shape;
        this.firstReadAt = firstReadAt;
        this.lastReadAt = firstReadAt;
    }

    RowShape shape() {
        return shape;
    }

    void add(SeenRow row) {
        rows.add(row);
        lastReadAt = row.readAt();
    }

    TransactionTrace.Moment lastReadAt() {
        return lastReadAt;
    }

    /** Whether no row has been forgotten. */
    boolean isComplete() {
        return complete;
    }

    void forget() {
        rows.clear();
        indexes.clear();
        complete = false;
    }

    boolean areLockedIn(TransactionTrace current) {
        return shape.locked() && firstReadAt.lastsIn(current);
    }

    /** Returns the rows with this fingerprint of columns that the shape knows. */
    List<SeenRow> find(List<String> columns, long key) {
        Index index = indexes.computeIfAbsent(columns, any -> new Index());
        for (; index.size < rows.size(); index.size++) {
            SeenRow row = rows.get(index.size);
            long stored = row.key(columns, false);
            long requested = row.key(columns, true);
            index.add(stored, row);
            if (requested != stored) {
                index.add(requested, row);
            }
        }
        return index.rows.getOrDefault(key, List.of());
    }
}
