package dev.concordat.verification.stack;

import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Runs each query on a new connection. */
final class Queries {

    private Queries() {}

    static void forEachRow(Database database, String sql, RowReader reader) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                reader.read(rows);
            }
        } catch (SQLException e) {
            throw new IllegalStateException("cannot read " + database.url(), e);
        }
    }

    /** Processes one row. */
    interface RowReader {
        void read(ResultSet row) throws SQLException;
    }
}
