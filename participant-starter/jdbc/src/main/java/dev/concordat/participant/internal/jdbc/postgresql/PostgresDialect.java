package dev.concordat.participant.internal.jdbc.postgresql;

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

/** The dialect for PostgreSQL with pgjdbc. */
public final class PostgresDialect implements Dialect {

    private final PostgresMetadata metadata = new PostgresMetadata();
    private final PostgresRules rules = new PostgresRules();
    private final HeldSettings heldSettings = new HeldSettings();

    @Override
    public String products() {
        return "PostgreSQL " + PostgresChecks.OLDEST_VERSION + " or later";
    }

    @Override
    public String flywayLocation() {
        return FenceTable.FLYWAY_LOCATION;
    }

    @Override
    public boolean isDriverOf(Connection connection) throws SQLException {
        return PostgresDriver.find(connection) != null;
    }

    @Override
    public boolean isProduct(String name) {
        return name.equals("PostgreSQL");
    }

    @Override
    public ConnectionMetadata metadata(Connection connection, boolean refresh) throws SQLException {
        return metadata.of(connection, refresh);
    }

    @Override
    public DriverView driver(Connection connection) throws SQLException {
        return new PostgresDriver(connection, rules, heldSettings);
    }

    @Override
    public @Nullable Connection physical(Connection connection) throws SQLException {
        return new PostgresDriver(connection, rules, heldSettings).physical();
    }

    @Override
    public BranchStore branches(DataSource phaseTwo) {
        return new PostgresBranchStore(phaseTwo);
    }

    @Override
    public FenceStore fence(DataSource phaseTwo) {
        return new PostgresFence(phaseTwo);
    }

    @Override
    public DatabaseChecks checks(DataSource phaseTwo) {
        return new PostgresChecks(phaseTwo);
    }

    @Override
    public ServerSessions sessions() {
        return new PostgresSessions();
    }

    @Override
    public RowLockSql rowLocks() {
        return new PostgresRowLockSql();
    }

    @Override
    public SnapshotSql snapshots() {
        return new PostgresSnapshots(rules);
    }

    @Override
    public TableSql tables() {
        return new PostgresTableSql();
    }

    @Override
    public TccStore tcc(DataSource dataSource, Gid.Owner owner, String table, String fence) {
        return new PostgresTccStore(dataSource, owner, table, fence);
    }
}
