package dev.concordat.participant.internal.jdbc.lostupdate;

import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The fingerprints of the rows that several targets of one table have in the database. */
final class StoredRows {

    private final Map<String, Integer> types = new LinkedHashMap<>();
    private final Map<Cell, List<Long>> values = new HashMap<>();
    private final Map<Integer, Integer> sizes = new HashMap<>();

    private record Cell(int target, String column) {}

    private StoredRows() {}

    /** Selects the index of a row's target, and the columns. */
    static RowQuery query(List<Target> targets, String columns, String lockClause) {
        RowQuery query = new RowQuery().append("select ");
        for (int index = 1; index < targets.size(); index++) {
            Target target = targets.get(index);
            query.append(index == 1 ? "case when " : " when ")
                    .append(target.condition(), target.parameters())
                    .append(" then " + index);
        }
        query.append(targets.size() == 1 ? "0, " : " else 0 end, ")
                .append(columns + " from " + targets.getFirst().statement().source());
        String separator = " where ";
        for (Target target : targets) {
            query.append(separator).append(target.condition(), target.parameters());
            separator = " or ";
        }
        return query.append(lockClause);
    }

    /** Reads the result of a {@link #query}. */
    static StoredRows read(ResultSet rows) throws SQLException {
        StoredRows stored = new StoredRows();
        ResultSetMetaData metadata = rows.getMetaData();
        while (rows.next()) {
            int target = rows.getInt(1);
            stored.sizes.merge(target, 1, Integer::sum);
            for (int column = 2; column <= metadata.getColumnCount(); column++) {
                String name = metadata.getColumnLabel(column).toLowerCase(Locale.ROOT);
                int type = metadata.getColumnType(column);
                stored.types.put(name, type);
                stored.values
                        .computeIfAbsent(new Cell(target, name), cell -> new ArrayList<>(1))
                        .add(Values.ofColumn(rows, column, type));
            }
        }
        return stored;
    }

    int size(int target) {
        return sizes.getOrDefault(target, 0);
    }

    Set<String> columns() {
        return types.keySet();
    }

    /** Requires a column that has a value. */
    int typeOf(String column) {
        return Objects.requireNonNull(types.get(column));
    }

    List<Long> values(int target, String column) {
        return values.getOrDefault(new Cell(target, column), List.of());
    }

    /** Whether a value has been replaced. Rows that are only added or missing, as under row-level security, are no difference. */
    static boolean differ(Collection<Long> before, Collection<Long> after) {
        Map<Long, Integer> surplus = new HashMap<>();
        before.forEach(value -> surplus.merge(value, 1, Integer::sum));
        after.forEach(value -> surplus.merge(value, -1, Integer::sum));
        return surplus.values().stream().anyMatch(count -> count > 0)
                && surplus.values().stream().anyMatch(count -> count < 0);
    }
}
