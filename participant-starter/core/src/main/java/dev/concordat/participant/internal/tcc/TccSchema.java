package dev.concordat.participant.internal.tcc;

import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.ExemptWrites;
import dev.concordat.participant.internal.settings.InvalidSettingException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.init.ScriptException;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/**
 * Finds or creates the table of TCC records.
 *
 * @param mayCreate whether the starter may create tables
 * @param ensureFence creates the fence table early, for a try that runs while the application starts
 */
public record TccSchema(Gid.Owner owner, boolean mayCreate, Runnable ensureFence) {

    private static final Logger LOG = LoggerFactory.getLogger(TccSchema.class);
    private static final String TABLE = "concordat_tcc";
    private static final String FENCE = "concordat_fence";

    private enum Product {
        POSTGRESQL("select pg_catalog.format('%I.%I', n.nspname, c.relname) from pg_catalog.pg_class c"
                + " join pg_catalog.pg_namespace n on n.oid = c.relnamespace where c.oid = pg_catalog.to_regclass(?)"),
        MYSQL("select concat('`', replace(table_schema, '`', '``'), '`.', table_name) from information_schema.tables"
                + " where table_schema = database() and table_name = ?");

        private final String qualifiedName;

        Product(String qualifiedName) {
            this.qualifiedName = qualifiedName;
        }

        String folder() {
            return "db/tcc/" + name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Returns the store in the DataSource's database; empty for a product that has none, such as the embedded database of a test.
     *
     * @throws InvalidSettingException if a table is missing and cannot be created
     * @throws org.springframework.dao.DataAccessException if the database is unreachable
     */
    Optional<TccStore> open(DataSource dataSource) {
        ExemptWrites.Exemption exemption = ExemptWrites.begin();
        try (Connection connection = dataSource.getConnection()) {
            connection.setAutoCommit(true);
            return switch (connection.getMetaData().getDatabaseProductName()) {
                case "PostgreSQL" ->
                    Optional.of(new PostgresTccStore(
                            dataSource,
                            owner,
                            table(connection, Product.POSTGRESQL),
                            fence(connection, Product.POSTGRESQL)));
                case "MySQL", "MariaDB" ->
                    Optional.of(new MySqlTccStore(
                            dataSource, owner, table(connection, Product.MYSQL), fence(connection, Product.MYSQL)));
                default -> Optional.empty();
            };
        } catch (SQLException e) {
            throw new CannotGetJdbcConnectionException("Could not look up the table " + TABLE, e);
        } finally {
            exemption.close();
        }
    }

    /** Opens the store only if its table exists, for a database that no TCC method uses. */
    Optional<TccStore> openIfPresent(DataSource dataSource) {
        try {
            return new TccSchema(owner, false, ensureFence).open(dataSource);
        } catch (InvalidSettingException missing) {
            return Optional.empty();
        }
    }

    private String table(Connection connection, Product product) throws SQLException {
        String problem = "concordat.participant.initialize-schema does not allow creating it";
        if (mayCreate && find(connection, product, TABLE).isEmpty()) {
            try {
                create(connection, product);
            } catch (ScriptException e) {
                // Another instance may have created it concurrently.
                problem = "it could not be created: " + e.getMostSpecificCause().getMessage();
            }
        }
        Optional<String> found = find(connection, product, TABLE);
        if (found.isEmpty()) {
            throw new InvalidSettingException(
                    "@TccBranch methods need the table " + TABLE + ", but " + problem + ".",
                    "Add classpath:" + product.folder()
                            + " to your Flyway locations, include db/tcc/concordat-tcc.xml in your"
                            + " Liquibase changelog, or run the script in that folder of concordat-db-migrations. Grant SELECT,"
                            + " INSERT, UPDATE and DELETE on the table to the application.");
        }
        return found.get();
    }

    private static void create(Connection connection, Product product) throws SQLException {
        connection.setAutoCommit(false);
        try {
            ScriptUtils.executeSqlScript(
                    connection,
                    new ClassPathResource(
                            product.folder() + "/R__concordat_tcc.sql", TccSchema.class.getClassLoader()));
            connection.commit();
            LOG.info("Created the table concordat_tcc");
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    private String fence(Connection connection, Product product) throws SQLException {
        if (find(connection, product, FENCE).isEmpty()) {
            ensureFence.run();
        }
        return find(connection, product, FENCE)
                .orElseThrow(() -> new SQLException("The table " + FENCE + " does not exist yet"));
    }

    private static Optional<String> find(Connection connection, Product product, String table) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(product.qualifiedName)) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
            }
        }
    }
}
