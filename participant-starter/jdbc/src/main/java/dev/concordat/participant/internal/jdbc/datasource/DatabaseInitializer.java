package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.StartupRecovery;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.dao.DataAccessException;

/**
 * Runs the startup steps for each participating database. When the database is first reached, before the application
 * can use it, the branches that this service left prepared are finished. After the application's migrations, the fence
 * table is created. Thread-safe.
 */
public final class DatabaseInitializer implements SmartLifecycle, DisposableBean {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseInitializer.class);

    private final long startNanos = System.nanoTime();
    private final Supplier<Settings> settings;
    private final Supplier<Clusters> clusters;
    private final List<PendingRecovery> recoveries = new ArrayList<>();
    private final List<BackgroundWork> retries = new ArrayList<>();
    private final Thread shutdownHook = new Thread(this::onShutdown, "concordat-start-ends");
    private boolean started;

    /** The startup recovery of one database, and the action that breaks off the application's work in it. */
    private record PendingRecovery(StartupRecovery recovery, Runnable cancelWork) {}

    /**
     * Settings of the startup steps.
     *
     * @param createsFence whether a missing fence table is created
     * @param grace age at which the outcome of a prepared branch is queried
     * @param startWait maximum time that the startup waits for previously prepared branches
     * @param interval time between inquiries, and between attempts to create the fence table
     * @param batchTimeout maximum time to execute one batch of decisions
     */
    public record Settings(
            boolean createsFence, Duration grace, Duration startWait, Duration interval, Duration batchTimeout) {}

    /** Takes suppliers, because DataSources are created before most other beans. */
    public DatabaseInitializer(Supplier<Settings> settings, Supplier<Clusters> clusters) {
        this.settings = settings;
        this.clusters = clusters;
    }

    /**
     * Starts the recovery of a participating database.
     *
     * @param owner the owner of this service's branches in the database
     * @param cancelWork breaks off the application's work in the database if the process is terminated while its startup is
     *     blocked
     */
    public void begin(ParticipatingDatabase database, Gid.Owner owner, Runnable cancelWork) {

        Settings current = settings.get();
        StartupRecovery startupRecovery = StartupRecovery.create(
                ResourceRegistry.forSingleResource(database.resource()),
                database.resource()::blocking,
                owner,
                clusters.get(),
                current.grace(),
                new StartupRecovery.Timing(
                        current.startWait(),
                        current.interval(),
                        current.batchTimeout(),
                        Duration.ofNanos(System.nanoTime() - startNanos)));
        if (track(new PendingRecovery(startupRecovery, cancelWork))) {
            startupRecovery.await();
        }
    }

    /**
     * Whether the fence table should not be created yet. An empty schema may be waiting for a separate migration job, which
     * the table would make fail, or skip its first script.
     */
    public boolean shouldPostponeFence(ParticipatingDatabase database) {
        try {
            return settings.get().createsFence()
                    && new DialectPart<>(database.phaseTwo(), Dialect::fence)
                            .getOrCreate()
                            .isSchemaEmpty();
        } catch (SQLException | DataAccessException e) {
            LOG.debug("Could not check whether a schema is empty, dataSource={}", database.source(), e);
            return database.isFencePostponed();
        }
    }

    /**
     * Creates the fence table, if the starter is configured to. This must follow the application's own migrations,
     * because Flyway rejects a non-empty schema without a history table.
     *
     * @throws UnfitDatabaseException if the fence table is missing and cannot be created
     */
    public void completeSchema(ParticipatingDatabase database) {
        DialectPart<FenceStore> fence = new DialectPart<>(database.phaseTwo(), Dialect::fence);
        if (settings.get().createsFence()) {
            createFenceTable(fence);
        }
        warnOfPublications(fence);
    }

    /**
     * Returns false for a database that is first reached after startup, which the regular in-doubt resolver handles.
     */
    private synchronized boolean track(PendingRecovery pending) {
        if (started) {
            pending.recovery().onStarted();
            return false;
        }
        if (recoveries.isEmpty()) {
            // A JVM hook, because Spring Boot's shutdown handlers wait for the context, which waits for the blocked
            // startup.
            Runtime.getRuntime().addShutdownHook(shutdownHook);
        }
        recoveries.add(pending);
        return true;
    }

    private void createFenceTable(DialectPart<FenceStore> fence) {
        try {
            ensure(fence);
        } catch (SQLException e) {
            LOG.warn("Could not create the fence table yet. Branches fail until it exists, problem={}", e.toString());
            BackgroundWork retry = new BackgroundWork(1);
            track(retry);
            retry.repeat("create the fence table", settings.get().interval(), () -> retryCreation(fence, retry));
        }
    }

    private synchronized void track(BackgroundWork work) {
        retries.add(work);
    }

    private static void retryCreation(DialectPart<FenceStore> fence, BackgroundWork work) {
        try {
            ensure(fence);
            warnOfPublications(fence);
            work.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void ensure(DialectPart<FenceStore> fence) throws SQLException {
        try {
            if (fence.getOrCreate().create()) {
                LOG.info("Created the table concordat_fence");
            }
        } catch (MissingFenceException e) {
            throw new UnfitDatabaseException(List.of(new Diagnosis(
                    String.valueOf(e.getMessage()),
                    "Have a privileged user run this once in the database of this DataSource:\n\n" + e.remedySql()
                            + "\nor grant that role CREATE on the schema. To create the table in your own migrations,"
                            + " use " + FenceTable.FLYWAY_LOCATION + " (Flyway) or"
                            + " db/participant-liquibase/concordat-fence.xml (Liquibase), and set"
                            + " concordat.participant.initialize-schema=never.")));
        }
    }

    private static void warnOfPublications(DialectPart<FenceStore> fence) {
        try {
            fence.getOrCreate().warnOfPublications();
        } catch (SQLException | DataAccessException e) {
            LOG.warn("Could not check whether a publication includes the fence table, problem={}", e.toString());
        }
    }

    @Override
    public synchronized void start() {
        started = true;
        removeShutdownHook();
        recoveries.forEach(pending -> pending.recovery().onStarted());
        recoveries.clear();
    }

    @Override
    public void stop() {
        // Nothing to stop: this work ends when startup completes, not at shutdown.
    }

    @Override
    public synchronized boolean isRunning() {
        return started;
    }

    @Override
    public synchronized void destroy() {
        closeRecoveries();
        removeShutdownHook();
        retries.forEach(BackgroundWork::close);
    }

    private synchronized void closeRecoveries() {
        recoveries.forEach(pending -> pending.recovery().close());
        recoveries.clear();
    }

    /**
     * Handles a shutdown during startup. Application work that is blocked by a prepared branch would otherwise prevent
     * the exit.
     */
    void onShutdown() {
        List<PendingRecovery> blocked;
        synchronized (this) {
            blocked = recoveries.stream()
                    .filter(pending -> pending.recovery().hasBlockingBranches())
                    .toList();
            closeRecoveries();
        }
        blocked.forEach(pending -> pending.cancelWork().run());
    }

    private void removeShutdownHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException alreadyShuttingDown) {
            LOG.debug("The process is already shutting down", alreadyShuttingDown);
        }
    }
}
