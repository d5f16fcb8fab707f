package dev.concordat.participant.internal.jdbc.mysql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Runs the starter's own queries on the driver's connection, below any filter of the pool. NULL becomes an empty string. */
final class Rows {

    private Rows() {}

    static Connection unfiltered(Connection connection) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        return physical == null ? connection : physical.connection();
    }

    static List<List<String>> all(Connection connection, String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = unfiltered(connection).prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<List<String>> rows = new ArrayList<>();
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    List<String> row = new ArrayList<>();
                    for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                        row.add(Objects.requireNonNullElse(result.getString(column), ""));
                    }
                    rows.add(row);
                }
            }
            return rows;
        }
    }

    /** Returns the first row, or an empty list. */
    static List<String> first(Connection connection, String sql, String... parameters) throws SQLException {
        return all(connection, sql, parameters).stream().findFirst().orElse(List.of());
    }

    /** Returns the values that a SHOW statement lists for these names, which are in lower case. */
    static Map<String, String> show(Connection connection, String show, List<String> names) throws SQLException {
        Map<String, String> values = new HashMap<>();
        for (List<String> row :
                all(connection, show + " where variable_name in ('" + String.join("', '", names) + "')")) {
            values.put(row.get(0).toLowerCase(Locale.ROOT), row.get(1));
        }
        return values;
    }
}
