package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Runs the audit's SQL. */
final class Queries {

    private static final int FETCH_SIZE = 5_000;

    interface RowMapper<T> {
        T map(ResultSet row) throws SQLException;
    }

    private Queries() {}

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static <T> List<T> list(Connection connection, String sql, RowMapper<T> mapper, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setFetchSize(FETCH_SIZE);
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            List<T> found = new ArrayList<>();
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    found.add(mapper.map(row));
                }
            }
            return found;
        }
    }

    static <T> T one(Connection connection, String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return list(connection, sql, mapper, parameters).getFirst();
    }

    static boolean isTrue(Connection connection, String sql) throws SQLException {
        return list(connection, sql, row -> row.getBoolean(1)).contains(true);
    }

    /** Reports the mapper's {@link IllegalArgumentException} as a malformed row of the table. */
    static <T> RowMapper<T> validating(String table, String database, RowMapper<T> mapper) {
        return row -> {
            try {
                return mapper.map(row);
            } catch (IllegalArgumentException malformed) {
                throw new ClientFailure(
                        table + " of " + database + " holds a row that no participant writes: "
                                + malformed.getMessage(),
                        "Find out who wrote it");
            }
        };
    }
}
