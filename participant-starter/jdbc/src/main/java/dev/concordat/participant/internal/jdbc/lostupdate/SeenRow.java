package dev.concordat.participant.internal.jdbc.lostupdate;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The fingerprints of one row of a result, in the order of its shape's columns and keys. */
final class SeenRow {

    private final RowShape shape;
    private final TransactionTrace.Moment readAt;
    private final long[] values;
    private final boolean[] used;

    SeenRow(RowShape shape, TransactionTrace.Moment readAt, long[] values) {
        this.shape = shape;
        this.readAt = readAt;
        this.values = values;
        this.used = new boolean[shape.columns().size()];
    }

    RowShape shape() {
        return shape;
    }

    /** All rows of one result have the same moment. */
    TransactionTrace.Moment readAt() {
        return readAt;
    }

    void markUsed(int column) {
        used[column] = true;
    }

    /** Whether the application has fetched the value. Hibernate skips those of an entity that it has loaded before. */
    boolean hasUsed(String column) {
        int index = shape.indexOf(column);
        return index >= 0 && used[index];
    }

    /** Whether a later result has replaced all values that the application has from an earlier row of the same shape. */
    boolean replaces(SeenRow earlier) {
        return readAt.isAfter(earlier.readAt)
                && IntStream.range(0, used.length).allMatch(column -> used[column] || !earlier.used[column]);
    }

    long value(String column) {
        return values[shape.indexOf(column)];
    }

    /** Is the same for the copies of a row that a join returns. */
    long fingerprint() {
        return Arrays.stream(values).reduce(Values.NONE, Values::combine);
    }

    boolean isLockedIn(TransactionTrace current) {
        return shape.locked() && readAt.lastsIn(current);
    }

    /** Returns the fingerprint of known columns. Under a collation, a condition's value can differ from the stored one. */
    long key(List<String> columns, boolean preferCondition) {
        long key = Values.NONE;
        for (String column : columns) {
            int stored = shape.indexOf(column);
            int condition = shape.keys().indexOf(column);
            boolean fromCondition = stored < 0 || (preferCondition && condition >= 0);
            key = Values.combine(key, values[fromCondition ? used.length + condition : stored]);
        }
        return key;
    }
}
