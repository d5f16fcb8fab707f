package dev.concordat.sample.driver;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Runs each query on a new connection. */
public final class Queries {

    private Queries() {}

    public static void forEachRow(ServiceDatabase database, String sql, RowReader reader) {
        try (Connection connection = DriverManager.getConnection(database.url(), database.user(), database.password());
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
    public interface RowReader {
        void read(ResultSet row) throws SQLException;
    }
}
