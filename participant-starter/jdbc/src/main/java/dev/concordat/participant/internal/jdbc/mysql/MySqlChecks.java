package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecks;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.LogReaders;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.internal.ReplicationRisk;
import dev.concordat.protocol.internal.XaName;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Checks the version and settings of a MySQL or MariaDB server, the user's privileges, and the tables. */
final class MySqlChecks implements DatabaseChecks {

    private static final Logger LOG = LoggerFactory.getLogger(MySqlChecks.class);

    private final MySqlDatabase database;
    private final XaRecover xaRecover;
    private final BinaryLog binaryLog;

    MySqlChecks(MySqlDatabase database) {
        this.database = database;
        this.xaRecover = new XaRecover(database);
        this.binaryLog = new BinaryLog(database.jdbc());
    }

    /** Uses the given connection only, because the pool may have no second one. */
    @Override
    public void requireSupported(DatabaseMetaData product) throws SQLException {
        JdbcOperations jdbc = new JdbcTemplate(new SingleConnectionDataSource(product.getConnection(), true));
        try {
            List<Diagnosis> findings = new ArrayList<>(unsupportedSettings(jdbc));
            HostList.problem(product.getConnection()).ifPresent(findings::add);
            if (jdbc.queryForObject("select database()", String.class) == null) {
                findings.add(new Diagnosis(
                        "the JDBC URL names no database, so the fence table has no place",
                        "Add the database to the URL."));
            }
            if (!findings.isEmpty()) {
                throw new UnfitDatabaseException(findings);
            }
        } catch (DataAccessException e) {
            throw new SQLException("Could not check the server", e);
        }
    }

    @Override
    public List<Diagnosis> unsupportedSettings() {
        return unsupportedSettings(database.jdbc());
    }

    private static List<Diagnosis> unsupportedSettings(JdbcOperations jdbc) {
        List<Diagnosis> findings = ServerVariables.read(jdbc).findings();
        return findings.isEmpty() ? missingPrivilege(jdbc).stream().toList() : findings;
    }

    private static Optional<Diagnosis> missingPrivilege(JdbcOperations jdbc) {
        try {
            jdbc.query("xa recover", row -> {});
            return Optional.empty();
        } catch (DataAccessException e) {
            if (MySqlErrors.of(e) != MySqlErrors.XA_ERROR && MySqlErrors.of(e) != MySqlErrors.PRIVILEGE_MISSING) {
                throw e;
            }
            return Optional.of(new Diagnosis(
                    "the user lacks XA_RECOVER_ADMIN, so it cannot find its prepared branches",
                    "Run GRANT XA_RECOVER_ADMIN ON *.* TO " + MySqlFenceSchema.account(user(jdbc)) + "."));
        }
    }

    static String user(JdbcOperations jdbc) {
        return String.valueOf(jdbc.queryForObject("select current_user()", String.class));
    }

    @Override
    public DatabaseStatus check(Gid.Owner owner) {
        // The check at the start is skipped if the database is unreachable.
        List<Diagnosis> urlProblems = Objects.requireNonNull(database.jdbc().execute((Connection connection) -> {
            var unused = database.leaveIfReplica(connection);
            return HostList.problem(connection).stream().toList();
        }));
        if (!hasFence()) {
            return new DatabaseStatus(DatabaseStatus.UNLIMITED, List.of(), List.of(missingFence()), 0);
        }
        XaRecover.Listing listing = xaRecover.list(owner);
        List<String> names = Stream.concat(
                        listing.owned().stream().map(branch -> branch.gid().format()),
                        listing.others().stream().map(XaName::toString))
                .toList();
        long oldest =
                listing.owned().isEmpty() ? 0 : listing.owned().get(0).age().toSeconds();
        return new DatabaseStatus(DatabaseStatus.UNLIMITED, names, urlProblems, oldest);
    }

    private boolean hasFence() {
        try {
            return !database.jdbc().queryForList(MySqlFenceSchema.PRESENT).isEmpty();
        } catch (DataAccessException e) {
            if (MySqlErrors.isTableUnavailable(e)) {
                return false;
            }
            if (MySqlErrors.of(e) == MySqlErrors.LOCK_TIMEOUT) {
                return true;
            }
            throw e;
        }
    }

    private Diagnosis missingFence() {
        return new Diagnosis(
                FenceTable.MISSING + " or cannot be read, or " + MySqlDatabase.IDENTITY + " is",
                "Set concordat.participant.initialize-schema=always, or create the tables in your own migrations with "
                        + FenceTable.FLYWAY_LOCATION
                        + " (Flyway) or db/participant-liquibase/concordat-fence.xml (Liquibase). If they exist, run: "
                        + MySqlFenceSchema.grants(user(database.jdbc())).replace('\n', ' '));
    }

    @Override
    public List<ReplicationRisk> replicationRisks() {
        return binaryLog.replicationRisks();
    }

    @Override
    public LogReaders logReaders() {
        return binaryLog.readers();
    }

    @Override
    public List<Diagnosis> unflushedCommits() {
        return ServerVariables.read(database.jdbc()).unflushedCommits();
    }

    @Override
    public void checkOnce(String source) {
        ServerVariables variables = ServerVariables.read(database.jdbc());
        if (variables.hasBinaryLog() && !binaryLog.showsReaders()) {
            LOG.warn(
                    "The user lacks PROCESS, so the starter cannot see readers of the binary log, such as Debezium, which"
                            + " would publish aborted writes, dataSource={}",
                    source);
        }
        if (variables.isAurora()) {
            LOG.warn(
                    "The server is Aurora, where prepared transactions can make recovery take very long. Follow the vendor's"
                            + " advice on XA transactions, dataSource={}",
                    source);
        }

        List<String> tables = new TableEngines(database).nonTransactional();
        if (!tables.isEmpty()) {
            LOG.warn(
                    "These tables are non-transactional, and writes to them are rejected in global transactions. Convert them with"
                            + " ALTER TABLE ... ENGINE=InnoDB, dataSource={}, tables={}",
                    source,
                    tables);
        }
    }
}
