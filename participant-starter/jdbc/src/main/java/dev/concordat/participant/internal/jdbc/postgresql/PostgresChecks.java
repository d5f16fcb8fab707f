package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecks;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.internal.PostgresReplication;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the version of a PostgreSQL server, its slots for prepared transactions, and the fence table. */
final class PostgresChecks implements DatabaseChecks {

    private static final Logger LOG = LoggerFactory.getLogger(PostgresChecks.class);

    /** The first PostgreSQL version with {@code pg_locks.waitstart} and {@code pg_proc.prosqlbody}. */
    static final int OLDEST_VERSION = 14;

    private static final int NEWEST_VERSION = 18;

    private static final String STATUS_QUERY = """
            select current_setting('max_prepared_transactions')::int as slots,
                   array(select gid from pg_prepared_xacts) as prepared,
                   to_regclass('concordat_fence') is not null as fence,
                   case when to_regclass('concordat_fence') is null then false else
                     has_table_privilege(to_regclass('concordat_fence')::oid, 'select')
                     and has_table_privilege(to_regclass('concordat_fence')::oid, 'insert') end as writable,
                   coalesce((select extract(epoch from max(clock_timestamp() - prepared))::bigint
                             from pg_prepared_xacts
                             where database = current_database() and starts_with(gid, 'concordat:')), 0) as oldest
            """;

    private static final Diagnosis NO_SLOTS = new Diagnosis(
            "max_prepared_transactions is 0, so PostgreSQL cannot prepare any transaction",
            "Set max_prepared_transactions in postgresql.conf to at least the sum of the connection pool sizes"
                    + " of all participants on this server (200 is a good start; on standbys at least the same)"
                    + " and restart PostgreSQL.");

    private final DataSource dataSource;

    PostgresChecks(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    @Override
    public void requireSupported(DatabaseMetaData product) throws SQLException {
        int major = product.getDatabaseMajorVersion();
        // A proxy that does not know the version reports 0.
        if (major > 0 && major < OLDEST_VERSION) {
            throw new UnfitDatabaseException(List.of(new Diagnosis(
                    "the server is PostgreSQL " + major + ", and global transactions need PostgreSQL " + OLDEST_VERSION
                            + " or later",
                    "Upgrade the server (" + OLDEST_VERSION + " to " + NEWEST_VERSION
                            + " are supported), or list this DataSource in"
                            + " concordat.participant.excluded-data-sources, which gives up atomicity"
                            + " for its writes.")));
        }
        if (major > NEWEST_VERSION) {
            LOG.warn(
                    "This version of Concordat is not tested with the server's version of PostgreSQL, version={},"
                            + " newestTested={}",
                    major,
                    NEWEST_VERSION);
        }
    }

    @Override
    public void requireDedicatedSessions() throws SQLException {
        if (SharedSessions.detect(dataSource)) {
            throw new UnfitDatabaseException(List.of(new Diagnosis(
                    "a pooler (such as PgBouncer in transaction mode) assigns a different server session to each"
                            + " transaction, but the protection against auto-commit writes is a session setting",
                    "Use session pooling for this service (pool_mode=session in PgBouncer, for"
                            + " the database or the user), or connect to PostgreSQL directly.")));
        }
    }

    @Override
    public DatabaseStatus check(Gid.Owner owner) {
        return IndependentJdbc.of(dataSource)
                .query(
                        STATUS_QUERY,
                        (row, number) -> new DatabaseStatus(
                                row.getInt("slots"),
                                List.of((String[]) row.getArray("prepared").getArray()),
                                findings(row.getInt("slots"), row.getBoolean("fence"), row.getBoolean("writable")),
                                row.getLong("oldest")))
                .get(0);
    }

    @Override
    public DatabaseStatus withoutPrepareFindings(DatabaseStatus status) {
        List<Diagnosis> findings = status.findings().stream()
                .filter(finding -> !finding.equals(NO_SLOTS))
                .toList();
        return new DatabaseStatus(status.slots(), status.prepared(), findings, status.oldestSeconds());
    }

    /** {@code synchronous_commit} is not among them, because PREPARE TRANSACTION and COMMIT PREPARED always flush. */
    @Override
    public List<Diagnosis> unflushedCommits() {
        return IndependentJdbc.of(dataSource)
                .query(
                        "select 1 where pg_catalog.current_setting('fsync') = 'off'",
                        (row, number) -> new Diagnosis("fsync is off", "Set fsync=on."));
    }

    @Override
    public List<ReplicationRisk> replicationRisks() {
        return IndependentJdbc.of(dataSource)
                .query(
                        PostgresReplication.SETTINGS,
                        (row, number) -> PostgresReplication.diagnose(
                                row.getString("names"),
                                row.getString("level"),
                                row.getBoolean("standbys"),
                                row.getBoolean("idle_slots")))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the problems that the check has found, if any. */
    static List<Diagnosis> findings(int slots, boolean hasFence, boolean canWriteFence) {
        List<Diagnosis> findings = new ArrayList<>();
        if (slots == 0) {
            findings.add(NO_SLOTS);
        }
        if (!hasFence) {
            findings.add(new Diagnosis(
                    FenceTable.MISSING,
                    "Set concordat.participant.initialize-schema=always, or create the table"
                            + " in your own migrations with classpath:db/participant-flyway (Flyway) or"
                            + " db/participant-liquibase/concordat-fence.xml (Liquibase)."));
        } else if (!canWriteFence) {
            findings.add(new Diagnosis(
                    "this role may not read and insert rows of the table concordat_fence",
                    "Grant SELECT and INSERT on concordat_fence to the role of the application, and DELETE so that old"
                            + " rows can be purged."));
        }
        return findings;
    }
}
