package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Everything that differs between database products. Implementations are listed as services, are created by {@link
 * Dialects} and are thread-safe. They must load without their JDBC driver.
 */
public interface Dialect {

    /** Returns the supported products and versions, for messages. */
    String products();

    /** Returns the class path location of the Flyway migration that creates the fence in this product. */
    String flywayLocation();

    /** Whether the connection belongs to one of this dialect's drivers. Sends nothing. */
    boolean isDriverOf(Connection connection) throws SQLException;

    /** Whether this dialect is for the product that {@link java.sql.DatabaseMetaData} names so. */
    boolean isProduct(String name);

    /**
     * Returns the connection's database and role. The query runs once per physical connection, and leaves no
     * transaction open that was not open before.
     *
     * @param refresh whether a standby is queried again in any case
     */
    ConnectionMetadata metadata(Connection connection, boolean refresh) throws SQLException;

    /** Returns the view of the connection's current session. Sends nothing. */
    DriverView driver(Connection connection) throws SQLException;

    /** Returns the driver's own connection; null if the driver is unknown. Sends nothing. */
    @Nullable
    Connection physical(Connection connection) throws SQLException;

    /** Returns the branches of one database. The connections must be in auto-commit mode and never bound to a branch. */
    BranchStore branches(DataSource phaseTwo);

    /** Returns the fence table of one database, on the same kind of connections. */
    FenceStore fence(DataSource phaseTwo);

    /** Returns the checks of one database, on the same kind of connections. */
    DatabaseChecks checks(DataSource phaseTwo);

    ServerSessions sessions();

    RowLockSql rowLocks();

    /** Returns the statements of consistent reads. */
    SnapshotSql snapshots();

    /** Returns the SQL for the tables of TCC, idempotency keys and the outbox. */
    TableSql tables();

    /** Returns the TCC records in these qualified tables, on the application's connections. */
    TccStore tcc(DataSource dataSource, Gid.Owner owner, String table, String fence);
}
