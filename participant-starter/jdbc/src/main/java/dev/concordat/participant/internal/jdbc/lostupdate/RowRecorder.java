package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Query;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adds the rows of one result to a history, and records which of their values the application fetches. */
final class RowRecorder {

    private final History history;
    private final Query query;
    private final Origin origin;
    private final TransactionTrace.Moment readAt;
    private final List<Table> tables = new ArrayList<>(1);
    private boolean recording = true;
    private int count;

    /** The part of the result that comes from one table. */
    private static final class Table {
        final TableRead read;

        /** The fingerprints of the conditions' values, which the application may replace before it reads the rows. */
        final Map<String, Long> conditions = new LinkedHashMap<>(4);

        @Nullable
        RowLayout layout;

        @Nullable
        SeenRows rows;

        @Nullable
        SeenRow current;

        Table(TableRead read) {
            this.read = read;
        }
    }

    RowRecorder(
            History history,
            Query query,
            List<TableRead> reads,
            Parameters parameters,
            Origin origin,
            TransactionTrace.Moment readAt) {
        this.history = history;
        this.query = query;
        this.origin = origin;
        this.readAt = readAt;
        for (TableRead read : reads) {
            Table table = new Table(read);
            read.conditions().forEach((column, operand) -> {
                String key = Values.keyOf(parameters.valueOf(operand));
                if (key != null) {
                    table.conditions.put(column, Values.of(key));
                }
            });
            tables.add(table);
        }
    }

    /** Called when the cursor has moved to a row. */
    void onRow(ResultSet result) throws SQLException {
        count++;
        for (Table table : tables) {
            RowLayout layout = table.layout;
            SeenRows rows = table.rows;
            if (layout == null || rows == null) {
                layout = RowLayout.of(query, table.read, table.conditions, origin, result.getMetaData());
                rows = history.rowsOf(layout.shape(), readAt);
                table.layout = layout;
                table.rows = rows;
            } else if (!recording
                    || (layout.shape().columns().isEmpty() && table.read.links().isEmpty())) {
                table.current = null;
                continue;
            }
            table.current = layout.read(result, readAt, query.tables().size() > 1);
            recording &= table.current == null || history.add(rows, table.current);
        }
    }

    /** Called when the cursor has passed all rows. */
    void onEnd() {
        Table table = tables.getFirst();
        if (table.read.exhaustive()
                && table.conditions.size() == table.read.conditions().size()) {
            history.addCount(
                    new RowCount.Selection(table.read.table(), table.conditions), new RowCount(origin, count, readAt));
        }
    }

    /** Called when the application fetches a value of the current row. */
    void onValue(int position) {
        for (Table table : tables) {
            if (table.layout != null && table.current != null) {
                table.layout.markUsed(table.current, position);
            }
        }
    }
}
