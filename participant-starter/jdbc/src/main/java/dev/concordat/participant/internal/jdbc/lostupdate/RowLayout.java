package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Query;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Where the columns and keys of one table are in a result. */
final class RowLayout {

    private final RowShape shape;
    private final List<Slot> slots;

    /** For each position in the result, one more than the index of its column, or zero. */
    private final int[] columnAt;

    /** A position in the result, or zero and a value that all rows have. */
    private record Slot(int position, int type, long constant) {}

    private RowLayout(RowShape shape, List<Slot> slots, int[] columnAt) {
        this.shape = shape;
        this.slots = slots;
        this.columnAt = columnAt;
    }

    /** Uses only the metadata that drivers have without a query. */
    static RowLayout of(
            Query query, TableRead read, Map<String, Long> conditions, Origin origin, ResultSetMetaData metadata)
            throws SQLException {
        int count = metadata.getColumnCount();
        List<RowShape.Column> columns = new ArrayList<>();
        List<Slot> slots = new ArrayList<>();
        int[] columnAt = new int[count + 1];
        Map<String, Integer> indexes = new HashMap<>();
        for (Map.Entry<Integer, Name> column :
                namesByPosition(query, read, metadata).entrySet()) {
            int position = column.getKey();
            if (indexes.putIfAbsent(column.getValue().value(), columns.size()) == null) {
                columns.add(new RowShape.Column(column.getValue(), metadata.getColumnType(position)));
                slots.add(new Slot(position, columns.getLast().type(), Values.NONE));
            }
            columnAt[position] =
                    Objects.requireNonNull(indexes.get(column.getValue().value())) + 1;
        }
        List<String> keys = new ArrayList<>(conditions.keySet());
        conditions.values().forEach(value -> slots.add(new Slot(0, Types.NULL, value)));
        for (Map.Entry<String, Integer> link : read.links().entrySet()) {
            int position = query.position(link.getValue(), count);
            if (position >= 1 && position <= count) {
                keys.add(link.getKey());
                slots.add(new Slot(position, metadata.getColumnType(position), Values.NONE));
            }
        }
        return new RowLayout(
                new RowShape(origin, read.table(), read.locked(), columns, keys, read.mentioned()), slots, columnAt);
    }

    /** Has none if the result does not fit the select list, as after a wrapper has rewritten the query. */
    private static Map<Integer, Name> namesByPosition(Query query, TableRead read, ResultSetMetaData metadata)
            throws SQLException {
        int count = metadata.getColumnCount();
        Map<Integer, Name> names = new TreeMap<>();
        if (count < query.items()) {
            return names;
        }
        read.columns().forEach((item, name) -> names.put(query.position(item, count), name));
        for (int offset = 0; read.star() >= 0 && offset <= count - query.items(); offset++) {
            int position = read.star() + 1 + offset;
            names.put(position, Name.ofLabel(metadata.getColumnLabel(position), query.nameQuote()));
        }
        return names;
    }

    RowShape shape() {
        return shape;
    }

    /** Returns null if all columns are {@code NULL} in a join, which may not have found a row of the table. */
    @Nullable
    SeenRow read(ResultSet result, TransactionTrace.Moment readAt, boolean joined) {
        long[] values = new long[slots.size()];
        boolean exists = !joined || shape.columns().isEmpty();
        for (int index = 0; index < values.length; index++) {
            Slot slot = slots.get(index);
            values[index] =
                    slot.position() == 0 ? slot.constant() : Values.ofColumn(result, slot.position(), slot.type());
            exists |= index < shape.columns().size() && values[index] != Values.NONE;
        }
        return exists ? new SeenRow(shape, readAt, values) : null;
    }

    void markUsed(SeenRow row, int position) {
        if (position > 0 && position < columnAt.length && columnAt[position] > 0) {
            row.markUsed(columnAt[position] - 1);
        }
    }
}
