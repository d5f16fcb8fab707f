package dev.concordat.participant.internal.recovery;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;

/** Checks whether the database can prepare transactions, and lists those that are prepared. Thread-safe. */
public final class DatabaseChecker {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseChecker.class);

    /** The first PostgreSQL version with {@code pg_locks.waitstart} and {@code pg_proc.prosqlbody}. */
    private static final int OLDEST_VERSION = 14;

    private static final int NEWEST_VERSION = 18;
    private static final String EXAMINATION = """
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

    private final DataSource dataSource;
    private final JdbcTemplate jdbc;
    private volatile @Nullable Vitals last;

    /**
     * The result of one check.
     *
     * @param slots number of slots for prepared transactions in the whole database server
     * @param prepared names of the server's prepared transactions, of any owner
     * @param hasFence whether the fence table exists
     * @param canWriteFence whether this role may read the table and insert into it
     * @param oldestSeconds age of the oldest branch that waits in this database
     */
    public record Vitals(
            int slots, List<String> prepared, boolean hasFence, boolean canWriteFence, long oldestSeconds) {

        public Vitals {
            prepared = List.copyOf(prepared);
        }
    }

    /** Creates a checker for the database of {@code dataSource}. */
    public DatabaseChecker(DataSource dataSource) {
        this.dataSource = dataSource;
        this.jdbc = new JdbcTemplate(dataSource);
    }

    /** Queries the database and stores the result for {@link #last}. */
    public Vitals examine() {
        Vitals vitals = jdbc.query(
                        EXAMINATION,
                        (row, number) -> new Vitals(
                                row.getInt("slots"),
                                List.of((String[]) row.getArray("prepared").getArray()),
                                row.getBoolean("fence"),
                                row.getBoolean("writable"),
                                row.getLong("oldest")))
                .get(0);
        last = vitals;
        return vitals;
    }

    /** Returns the result of the last check; null before the first. */
    public @Nullable Vitals last() {
        return last;
    }

    /**
     * Fails the startup if the database is reachable but cannot participate.
     *
     * @throws UnfitDatabaseException with a remedy for each finding
     */
    public void examineAtStart() {
        try {
            List<Diagnosis> findings = findings(examine());
            if (!findings.isEmpty()) {
                throw new UnfitDatabaseException(findings);
            }
        } catch (DataAccessException e) {
            LOG.warn("Could not check the database at startup. Branches will fail until it is reachable", e);
        }
    }

    /**
     * Fails the start if the database can be reached and is not a supported version of PostgreSQL.
     *
     * @throws UnfitDatabaseException if it is another product, or too old
     */
    public void requireSupportedAtStart() {
        Product product;
        try {
            product = JdbcUtils.extractDatabaseMetaData(dataSource, Product::of);
        } catch (MetaDataAccessException e) {
            LOG.warn("The database is unreachable at startup", e);
            return;
        }
        if (!"PostgreSQL".equals(product.name())) {
            throw new UnfitDatabaseException(List.of(new Diagnosis(
                    "The DataSource is a " + product.name() + " database, but only PostgreSQL can participate",
                    "Use PostgreSQL.")));
        }
        // A proxy that does not know the version reports 0.
        if (product.major() > 0 && product.major() < OLDEST_VERSION) {
            throw new UnfitDatabaseException(List.of(new Diagnosis(
                    "the server is PostgreSQL " + product.major() + ", and global transactions need PostgreSQL "
                            + OLDEST_VERSION + " or later",
                    "Upgrade the server (" + OLDEST_VERSION + " to " + NEWEST_VERSION
                            + " are supported), or list this DataSource in"
                            + " concordat.participant.excluded-data-sources, which gives up atomicity"
                            + " for its writes.")));
        }
        if (product.major() > NEWEST_VERSION) {
            LOG.warn(
                    "This version of Concordat is not tested with the server's version of PostgreSQL, version={},"
                            + " newestTested={}",
                    product.major(),
                    NEWEST_VERSION);
        }
    }

    private record Product(@Nullable String name, int major) {

        static Product of(DatabaseMetaData metaData) throws SQLException {
            String name = metaData.getDatabaseProductName();
            return new Product(name, "PostgreSQL".equals(name) ? metaData.getDatabaseMajorVersion() : 0);
        }
    }

    /** Returns the problems that the check has found, if any. */
    public static List<Diagnosis> findings(Vitals vitals) {
        List<Diagnosis> findings = new ArrayList<>();
        if (vitals.slots() == 0) {
            findings.add(new Diagnosis(
                    "max_prepared_transactions is 0, so PostgreSQL cannot prepare any transaction",
                    "Set max_prepared_transactions in postgresql.conf to at least the sum of the connection pool sizes"
                            + " of all participants on this server (100 is a good start; on standbys at least the same)"
                            + " and restart PostgreSQL."));
        }
        if (!vitals.hasFence()) {
            findings.add(new Diagnosis(
                    "the table concordat_fence is missing",
                    "Set concordat.participant.initialize-schema=always, or create the table"
                            + " in your own migrations with classpath:db/participant-flyway (Flyway) or"
                            + " db/participant-liquibase/concordat-fence.xml (Liquibase)."));
        } else if (!vitals.canWriteFence()) {
            findings.add(new Diagnosis(
                    "this role may not read and insert rows of the table concordat_fence",
                    "Grant SELECT and INSERT on concordat_fence to the role of the application, and DELETE so that old"
                            + " rows can be purged."));
        }
        return findings;
    }
}
