package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.ConnectionSupplier;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/** Checks and initializes a registered database, before and after the application's migrations. Not thread-safe. */
final class DatabaseEntryStartup {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseEntryStartup.class);

    private final DatabaseEntries entries;
    private final OptionalSources optional;
    private final BiConsumer<ParticipatingDatabase, Runnable> start;
    private final Consumer<ParticipatingDatabase> complete;

    private final Map<DatabaseEntry, ConnectionSupplier> untried = new HashMap<>();
    private final Map<String, String> failedTrials = new ConcurrentHashMap<>();

    private final ReadOnlyAccounts accounts = new ReadOnlyAccounts();
    private final Set<DatabaseEntry> classified = new HashSet<>();
    private final Set<DatabaseEntry> awaitingMigrations = new HashSet<>();
    private Predicate<ParticipatingDatabase> postponesFence = database -> false;
    private boolean running;

    DatabaseEntryStartup(
            DatabaseEntries entries,
            OptionalSources optional,
            BiConsumer<ParticipatingDatabase, Runnable> start,
            Consumer<ParticipatingDatabase> complete) {
        this.entries = entries;
        this.optional = optional;
        this.start = start;
        this.complete = complete;
    }

    /** Records that the service has started. */
    void markRunning() {
        running = true;
    }

    void setFencePostponement(Predicate<ParticipatingDatabase> condition) {
        postponesFence = condition;
    }

    /**
     * Initializes a database once, when it is first reached as a primary. Until then the member stays in {@link
     * DatabaseEntries#pending}.
     */
    void initialize(DatabaseEntry entry) {
        try {
            connect(entry);
        } catch (RuntimeException e) {
            onFailedCheck(entry, e);
        }
    }

    /** Throws, unless the source is optional. A training run treats a database that it cannot use as unreachable. */
    private void onFailedCheck(DatabaseEntry entry, RuntimeException failure) {
        if (failure instanceof UnfitDatabaseException unfit && optional.drop(entry, unfit)) {
            failedTrials.remove(entry.source());
            return;
        }
        TrainingRun.tolerate(
                failure instanceof UnfitDatabaseException unfit ? unfit.forDataSource(entry.source()) : failure);
        entries.pending().add(entry);
    }

    private void connect(DatabaseEntry entry) {
        try {
            entry.checker().requireSupportedAtStartup();
            ConnectionMetadata metadata = entry.database().fetchMetadata();
            if (metadata.pooled()) {
                requireSessions(entry);
            }
            entry.connections().limitLockWaits();
            if (metadata.standby()) {
                entries.pending().add(entry);
                return;
            }
            if (!markIfReadOnly(entry) && entries.deduplicate(entry, metadata)) {
                requireListing(entry);
                start.accept(entry.database(), entry.connections()::closeApplicationPool);
            }
            entries.pending().remove(entry);
        } catch (SQLException e) {
            if (!SqlStates.isTemporary(e)) {
                throw new UnfitDatabaseException(
                        List.of(BranchTrial.rejected("could not identify the database: " + e.getMessage())));
            }
            if (entries.pending().add(entry)) {
                LOG.warn(
                        "A database is unreachable, so its prepared branches"
                                + " cannot be finished yet, dataSource={}, problem={}",
                        entry.source(),
                        e.toString());
            }
        } catch (UnfitDatabaseException e) {
            if (!markIfReadOnly(entry)) {
                throw e;
            }
        }
    }

    private boolean markIfReadOnly(DatabaseEntry entry) {
        boolean readOnly = !classified.contains(entry) && accounts.mayOnlyRead(entry);
        if (readOnly) {
            entries.markReadOnly(entry);
        }
        return readOnly;
    }

    /** Decides about the accounts that seemed to be read-only. Migrations and the other DataSources must have been set up. */
    void confirmReaders() {
        for (DatabaseEntry entry : entries.readers()) {
            if (!classified.add(entry)) {
                continue;
            }
            if (accounts.isConfirmed(entry)) {
                LOG.info(
                        "The account of a DataSource may only read, so it prepares nothing, dataSource={}",
                        entry.source());
            } else {
                entries.add(entry);
                initialize(entry);
                verify(entry);
            }
        }
    }

    /** Precedes the startup recovery, which would retry a rejected statement until its timeout. */
    private static void requireListing(DatabaseEntry entry) {
        JdbcResource resource = entry.database().resource();
        try {
            var unused = resource.branches().store().inDoubt(resource.owner());
        } catch (DataAccessException e) {
            if (!SqlStates.isTemporary(e)) {
                throw new UnfitDatabaseException(List.of(BranchTrial.rejected("a trial could not list branches: "
                        + e.getMostSpecificCause().getMessage())));
            }
        }
    }

    private static void requireSessions(DatabaseEntry entry) {
        try {
            entry.checker().requireDedicatedSessions();
        } catch (SQLException e) {
            LOG.warn(
                    "The database is behind a pooler, which must be in session mode."
                            + " Could not verify its mode, dataSource={}, problem={}",
                    entry.source(),
                    e.toString());
        }
    }

    void verify(DatabaseEntry entry) {
        if (entries.pending().contains(entry) || !entries.contains(entry) || markIfReadOnly(entry)) {
            return;
        }
        try {
            ParticipatingDatabase database = entry.database();
            boolean postponed = postponesFence.test(database);
            if (postponed) {
                LOG.info(
                        "The schema is empty, so the table concordat_fence is created after its migrations, or for the"
                                + " first global transaction, dataSource={}",
                        entry.source());
                database.postponeFence(() -> completeSchema(database));
                awaitingMigrations.add(entry);
            } else if (awaitingMigrations.remove(entry)) {
                database.ensureFence();
            } else {
                completeSchema(database);
            }
            entry.checker().setExpectsFence(!postponed);
            entry.checker().checkAtStartup(entry.source());
            checkSettings(entry);
            if (!awaitingMigrations.contains(entry)) {
                runTrial(entry);
            }
        } catch (UnfitDatabaseException e) {
            onFailedCheck(entry, e);
        }
    }

    private void completeSchema(ParticipatingDatabase database) {
        complete.accept(database);
        if (database.metadata()
                .filter(metadata -> !metadata.database().hasStableTag())
                .isPresent()) {
            // A database may get its lasting id together with the fence table.
            database.refresh();
        }
    }

    /** Verifies the databases whose schema is no longer empty. */
    void verifyMigrated() {
        awaitingMigrations.removeIf(entry -> !entries.contains(entry));
        for (DatabaseEntry entry : List.copyOf(awaitingMigrations)) {
            try {
                if (!entry.database().hasFailedScan() && !postponesFence.test(entry.database())) {
                    verify(entry);
                }
            } catch (UnfitDatabaseException e) {
                entry.checker().setExpectsFence(true);
                LOG.error("A migrated database cannot participate in global transactions, problem={}", e.getMessage());
            }
        }
    }

    /** Schedules the trial of a new database; {@code application} opens a connection as the application gets it. */
    void scheduleTrial(DatabaseEntry entry, ConnectionSupplier application) {
        untried.put(entry, application);
    }

    /** Only the start fails. Otherwise the database stays, so that it finishes its branches and accepts new ones later. */
    private void checkSettings(DatabaseEntry entry) {
        if (running || optional.contains(entry)) {
            entry.guard().check();
        } else {
            entry.guard().requireFit();
        }
    }

    private void reject(DatabaseEntry entry, Diagnosis finding) {
        failedTrials.put(entry.source(), finding.problem() + ". " + finding.remedy());
        throw new UnfitDatabaseException(List.of(finding));
    }

    /** A server without prepared transactions has passed the check only if this service does not need them. */
    private void runTrial(DatabaseEntry entry) {
        ConnectionSupplier application = untried.get(entry);
        DatabaseStatus status = entry.checker().lastStatus();
        if (application != null && (status == null || status.slots() != 0)) {
            new BranchTrial(entry, application).run().ifPresent(finding -> reject(entry, finding));
        }
        untried.remove(entry);
        failedTrials.remove(entry.source());
    }

    /** Returns why a database takes no branches; null if it does. An account that may only read has nothing to lose. Thread-safe. */
    @Nullable
    String refusal(DatabaseEntry entry) {
        String failedTrial = failedTrials.get(entry.source());
        return failedTrial != null || entries.isReader(entry)
                ? failedTrial
                : entry.guard().refusal();
    }

    /** Initializes the databases that have become reachable as a primary, and repeats the trials that have failed. */
    void initializePending() {
        untried.keySet().removeIf(entry -> !entries.contains(entry));
        classified.removeIf(
                entry -> !entries.contains(entry) && !entries.readers().contains(entry));
        for (DatabaseEntry entry : List.copyOf(untried.keySet())) {
            if (failedTrials.containsKey(entry.source())) {
                try {
                    runTrial(entry);
                } catch (UnfitDatabaseException e) {
                    LOG.debug("A trial branch has failed again, dataSource={}", entry.source(), e);
                }
            }
        }
        for (DatabaseEntry entry : List.copyOf(entries.pending())) {
            if (entry.database().isStandby() || !entries.contains(entry)) {
                continue;
            }
            try {
                initialize(entry);
                verify(entry);
                confirmReaders();
            } catch (UnfitDatabaseException e) {
                LOG.error(
                        "A database is reachable again but cannot participate in global transactions, problem={}",
                        e.getMessage());
            }
        }
    }
}
