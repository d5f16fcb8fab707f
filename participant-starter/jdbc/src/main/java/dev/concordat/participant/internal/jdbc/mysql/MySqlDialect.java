package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecks;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions;
import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql;
import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.transaction.branch.Gid;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The dialect for MySQL and MariaDB, each with MySQL Connector/J or MariaDB Connector/J. */
public final class MySqlDialect implements Dialect {

    private final Sessions sessions = new Sessions();
    private final MySqlMetadata metadata = new MySqlMetadata(sessions);
    private final MySqlRules withEscapes = new MySqlRules(true);
    private final MySqlRules withoutEscapes = new MySqlRules(false);
    private final MySqlSnapshots snapshots = new MySqlSnapshots();

    @Override
    public String products() {
        return "MySQL 8.0.30 or later, MariaDB 10.11 or later";
    }

    @Override
    public String flywayLocation() {
        return FenceTable.FLYWAY_LOCATION + "-mysql";
    }

    @Override
    public boolean isDriverOf(Connection connection) throws SQLException {
        return PhysicalConnection.find(connection) != null;
    }

    @Override
    public boolean isProduct(String name) {
        return name.equals("MySQL") || name.equals("MariaDB");
    }

    @Override
    public ConnectionMetadata metadata(Connection connection, boolean refresh) throws SQLException {
        return metadata.of(connection, refresh);
    }

    @Override
    public DriverView driver(Connection connection) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        return new MySqlDriverView(physical, sessions.of(physical), withEscapes, withoutEscapes);
    }

    @Override
    public @Nullable Connection physical(Connection connection) throws SQLException {
        PhysicalConnection physical = PhysicalConnection.find(connection);
        return physical == null ? null : physical.connection();
    }

    @Override
    public BranchStore branches(DataSource phaseTwo) {
        return new MySqlBranchStore(new MySqlDatabase(phaseTwo));
    }

    @Override
    public FenceStore fence(DataSource phaseTwo) {
        return new MySqlFence(new MySqlDatabase(phaseTwo));
    }

    @Override
    public DatabaseChecks checks(DataSource phaseTwo) {
        return new MySqlChecks(new MySqlDatabase(phaseTwo));
    }

    @Override
    public ServerSessions sessions() {
        return new MySqlSessions();
    }

    @Override
    public RowLockSql rowLocks() {
        return new MySqlRowLockSql();
    }

    @Override
    public SnapshotSql snapshots() {
        return snapshots;
    }

    @Override
    public TableSql tables() {
        return new MySqlTableSql();
    }

    @Override
    public TccStore tcc(DataSource dataSource, Gid.Owner owner, String table, String fence) {
        return new MySqlTccStore(dataSource, owner, table, fence);
    }
}
