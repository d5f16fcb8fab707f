package dev.concordat.participant.internal.jdbc.table;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.settings.InvalidSettingException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ScriptException;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/** Finds or creates the table {@code concordat_<feature>}, whose scripts are in {@code db/<feature>}. */
public enum FeatureTables {
    POSTGRESQL("select pg_catalog.format('%I.%I', n.nspname, c.relname) from pg_catalog.pg_class c"
            + " join pg_catalog.pg_namespace n on n.oid = c.relnamespace where c.oid = pg_catalog.to_regclass(?)"),
    MYSQL("select concat('`', replace(table_schema, '`', '``'), '`.', table_name) from information_schema.tables"
            + " where table_schema = database() and table_name = ?");

    private static final Logger LOG = LoggerFactory.getLogger(FeatureTables.class);

    private final String qualifiedName;

    FeatureTables(String qualifiedName) {
        this.qualifiedName = qualifiedName;
    }

    /**
     * Returns the qualified name of the feature's table. The connection must be in auto-commit mode.
     *
     * @param users what needs the table, for messages
     * @throws InvalidSettingException if the table is missing and cannot be created
     */
    public String require(Connection connection, String feature, String users, boolean mayCreate) throws SQLException {
        String table = "concordat_" + feature;
        String folder = "db/" + feature + "/" + name().toLowerCase(Locale.ROOT);
        String problem = "concordat.participant.initialize-schema does not allow creating it";
        if (mayCreate && find(connection, table).isEmpty()) {
            try {
                create(connection, folder, table);
            } catch (ScriptException e) {
                // Another instance may have created it concurrently.
                problem = "it could not be created: " + e.getMostSpecificCause().getMessage();
            }
        }
        Optional<String> found = find(connection, table);
        if (found.isEmpty()) {
            throw new InvalidSettingException(
                    users + " need the table " + table + ", but " + problem + ".",
                    "Add classpath:" + folder + " to your Flyway locations, include db/" + feature + "/concordat-"
                            + feature + ".xml in your"
                            + " Liquibase changelog, or run the script in that folder of concordat-db-migrations. Grant SELECT,"
                            + " INSERT, UPDATE and DELETE on the table to the application.");
        }
        return found.get();
    }

    private static void create(Connection connection, String folder, String table) throws SQLException {
        BorrowedConnection.inTransaction(connection, () -> {
            ScriptUtils.executeSqlScript(
                    connection,
                    new ClassPathResource(folder + "/R__" + table + ".sql", FeatureTables.class.getClassLoader()));
            return true;
        });
        LOG.info("Created a table, table={}", table);
    }

    /** Returns the qualified name of a table, if the connection sees it. */
    public Optional<String> find(Connection connection, String table) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(qualifiedName)) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
            }
        }
    }
}
