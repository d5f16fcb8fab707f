package dev.concordat.participant.internal.jdbc.table;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ScriptException;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/**
 * Finds or creates the tables of optional features.
 *
 * @param connection must be in auto-commit mode
 * @param sql null to find tables in any product, by their unqualified names
 */
public record FeatureTables(Connection connection, @Nullable TableSql sql) {

    private static final Logger LOG = LoggerFactory.getLogger(FeatureTables.class);

    /** Requires the table {@code concordat_<feature>}, whose scripts for each product are in {@code db/<feature>}. */
    public String require(String feature, String users, boolean mayCreate) throws SQLException {
        String table = "concordat_" + feature;
        String folder = "db/" + feature + "/" + Objects.requireNonNull(sql).scriptFolder();
        String remedy =
                "Add classpath:" + folder + " to your Flyway locations, include db/" + feature + "/concordat-" + feature
                        + ".xml in your Liquibase changelog, or run the script in that folder of concordat-db-migrations.";
        return require(table, folder + "/R__" + table + ".sql", users, remedy, mayCreate);
    }

    /**
     * Returns the name under which to use a table.
     *
     * @param users what needs the table, for messages
     * @throws InvalidSettingException if the table is missing and cannot be created
     */
    public String require(String table, String script, String users, String remedy, boolean mayCreate)
            throws SQLException {
        String problem = "concordat.participant.initialize-schema does not allow creating it";
        // Even a statement that creates nothing would wait for the locks of prepared branches.
        if (mayCreate && find(table).isEmpty()) {
            try {
                run(script);
                LOG.info("Created a table, table={}", table);
                problem = "this user cannot read it";
            } catch (ScriptException | IOException e) {
                // Another instance may have created it concurrently.
                problem = "it could not be created: "
                        + NestedExceptionUtils.getMostSpecificCause(e).getMessage();
            }
        }
        String message = users + " need the table " + table + ", but " + problem + ".";
        return find(table)
                .orElseThrow(() -> new InvalidSettingException(
                        message, remedy + " Grant SELECT, INSERT, UPDATE and DELETE on the table to the application."));
    }

    private void run(String script) throws SQLException, IOException {
        ClassPathResource resource = new ClassPathResource(script, FeatureTables.class.getClassLoader());
        // Spring would run a script without any semicolon line by line.
        String text = resource.getContentAsString(StandardCharsets.UTF_8) + ";";
        BorrowedConnection.inTransaction(connection, () -> {
            ScriptUtils.executeSqlScript(connection, new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)));
            return true;
        });
    }

    /** Returns the name under which to use a table, if the connection sees it. */
    public Optional<String> find(String table) throws SQLException {
        if (sql == null) {
            return Optional.of(table).filter(this::isReadable);
        }
        try (PreparedStatement query = connection.prepareStatement(sql.findTable())) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
            }
        }
    }

    private boolean isReadable(String table) {
        try (Statement statement = connection.createStatement()) {
            return statement.execute("select 1 from " + table + " where 1 = 0");
        } catch (SQLException missing) {
            return false;
        }
    }
}
