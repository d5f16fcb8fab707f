package dev.concordat.participant.internal.jdbc.dialect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.ResultSetExtractor;

/** Runs one statement without parameters. Unlike {@code JdbcTemplate}, it throws the driver's exceptions unchanged. */
public final class Sql {

    /** Work on a connection that has no result. */
    @FunctionalInterface
    public interface Action {
        void run() throws SQLException;
    }

    private Sql() {}

    public static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    public static <T> T query(Connection connection, String sql, ResultSetExtractor<T> extractor) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return extractor.extractData(rows);
        }
    }

    /** Returns the text of a script in the migrations jar. */
    public static String script(String path) {
        try {
            return new ClassPathResource(path, Sql.class.getClassLoader()).getContentAsString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
