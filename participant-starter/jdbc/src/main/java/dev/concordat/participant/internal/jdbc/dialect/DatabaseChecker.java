package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;

/** Runs the {@link DatabaseChecks} of a database's dialect, and keeps the last result. Thread-safe. */
public final class DatabaseChecker {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseChecker.class);

    private final DataSource dataSource;
    private final Gid.Owner owner;
    private final DialectPart<DatabaseChecks> checks;
    private final BooleanSupplier needsPreparedTransactions;
    private volatile @Nullable DatabaseStatus lastStatus;
    private volatile boolean expectsFence = true;

    /** Creates a checker that accepts a server without prepared transactions unless {@code needsPreparedTransactions}. */
    public DatabaseChecker(DataSource dataSource, Gid.Owner owner, BooleanSupplier needsPreparedTransactions) {
        this.needsPreparedTransactions = needsPreparedTransactions;
        this.dataSource = dataSource;
        this.owner = owner;
        this.checks = new DialectPart<>(dataSource, Dialect::checks);
    }

    /** Queries the database and stores the result for {@link #lastStatus}. */
    public DatabaseStatus check() {
        // Read first, because the table may be created during the query.
        boolean expected = expectsFence;
        DatabaseStatus status = checks.get().check(owner);
        if (status.slots() == 0 && !needsPreparedTransactions.getAsBoolean()) {
            status = checks.get().withoutPrepareFindings(status);
        }
        if (!expected) {
            List<Diagnosis> findings = status.findings().stream()
                    .filter(finding -> !finding.problem().startsWith(FenceTable.MISSING))
                    .toList();
            status = new DatabaseStatus(status.slots(), status.prepared(), findings, status.oldestSeconds());
        }
        lastStatus = status;
        return status;
    }

    /** Sets whether a missing fence table is a finding. */
    public void setExpectsFence(boolean expected) {
        expectsFence = expected;
    }

    /** Returns the result of the last check; null before the first. */
    public @Nullable DatabaseStatus lastStatus() {
        return lastStatus;
    }

    /**
     * Fails the startup if the database is reachable but cannot participate.
     *
     * @throws UnfitDatabaseException with a remedy for each finding
     */
    public void checkAtStartup(String source) {
        try {
            List<Diagnosis> findings = check().findings();
            if (!findings.isEmpty()) {
                throw new UnfitDatabaseException(findings);
            }
            checks.get().checkOnce(source);
        } catch (DataAccessException e) {
            LOG.warn("Could not check the database at startup. Branches will fail until it is reachable", e);
        }
    }

    /** Queries the replication settings with which a failover could lose a prepared or committed branch. */
    public List<ReplicationRisk> replicationRisks() {
        return checks.get().replicationRisks();
    }

    /**
     * Queries the settings that can change while the service runs.
     *
     * @throws DataAccessException if they cannot be read
     */
    public SettingsReport checkSettings(DurabilityPolicy policy) {
        return policy.check(checks.get());
    }

    /**
     * Fails the start if the database can be reached and is not a supported product, version or configuration.
     *
     * @throws UnfitDatabaseException with a remedy for each finding
     */
    public void requireSupportedAtStartup() {
        try {
            var unused = JdbcUtils.extractDatabaseMetaData(dataSource, this::requireSupported);
        } catch (MetaDataAccessException e) {
            LOG.warn("The database is unreachable at startup", e);
        }
    }

    private Dialect requireSupported(DatabaseMetaData metaData) throws SQLException {
        Dialects dialects = new Dialects();
        String product = metaData.getDatabaseProductName();
        Dialect dialect = dialects.forProduct(product)
                .orElseThrow(() -> new UnfitDatabaseException(List.of(new Diagnosis(
                        "The DataSource is a " + product + " database, which cannot participate",
                        "Use one of: " + dialects.products() + "."))));
        dialect.checks(dataSource).requireSupported(metaData);
        return dialect;
    }

    /**
     * Rejects a pooler that shares server sessions. The write guards are session settings, so behind such a pooler
     * writes would bypass them and other clients would be subject to them.
     */
    public void requireDedicatedSessions() throws SQLException {
        checks.getOrCreate().requireDedicatedSessions();
    }
}
