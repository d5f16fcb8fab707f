package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import dev.concordat.participant.internal.jdbc.fence.FenceSchema;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.RecoveryAtStart;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.resource.ResourceRouter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;

/**
 * Runs the startup steps for each participating database. When the database is first reached, before the application
 * can use it, the branches that this service left prepared are finished. After the application's migrations, the fence
 * table is created. Thread-safe.
 */
public final class DatabaseStart implements SmartLifecycle, DisposableBean {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseStart.class);

    private final long began = System.nanoTime();
    private final Supplier<Settings> settings;
    private final Supplier<Clusters> clusters;
    private final List<AtStart> atStart = new ArrayList<>();
    private final List<BackgroundWork> later = new ArrayList<>();
    private final Thread exit = new Thread(this::exit, "concordat-start-ends");
    private boolean started;

    /** The startup recovery of one database, and the action that breaks off the application's work in it. */
    private record AtStart(RecoveryAtStart recovery, Runnable giveUp) {}

    /**
     * Settings of the startup steps.
     *
     * @param createsFence whether a missing fence table is created
     * @param grace age at which the outcome of a prepared branch is queried
     * @param startWait maximum time that the startup waits for previously prepared branches
     * @param interval time between inquiries, and between attempts to create the fence table
     * @param patience maximum time to execute one batch of decisions
     */
    public record Settings(
            boolean createsFence, Duration grace, Duration startWait, Duration interval, Duration patience) {}

    /** Takes suppliers, because DataSources are created before most other beans. */
    public DatabaseStart(Supplier<Settings> settings, Supplier<Clusters> clusters) {
        this.settings = settings;
        this.clusters = clusters;
    }

    /**
     * Starts the recovery of a participating database.
     *
     * @param owner the owner of this service's branches in the database
     * @param giveUp breaks off the application's work in the database if the process is terminated while its startup is
     *     blocked
     */
    public void begin(ParticipatingDatabase database, Gid.Owner owner, Runnable giveUp) {

        Settings recovery = settings.get();
        RecoveryAtStart one = RecoveryAtStart.to(
                ResourceRouter.forSingleResource(database.resource()),
                database.resource()::blocking,
                owner,
                clusters.get(),
                recovery.grace(),
                new RecoveryAtStart.Bounds(
                        recovery.startWait(),
                        recovery.interval(),
                        recovery.patience(),
                        Duration.ofNanos(System.nanoTime() - began)));
        if (remember(new AtStart(one, giveUp))) {
            one.await();
        }
    }

    /**
     * Creates the fence table, if the starter is configured to. This must follow the application's own migrations,
     * because Flyway rejects a non-empty schema without a history table.
     *
     * @throws UnfitDatabaseException if the fence table is missing and cannot be created
     */
    public void completeSchema(ParticipatingDatabase database) {
        FenceSchema schema = new FenceSchema(database.phaseTwo());
        if (settings.get().createsFence()) {
            makeFence(schema);
        }
        schema.warnOfPublications();
    }

    /**
     * Returns false for a database that is first reached after startup, which the regular in-doubt resolver handles.
     */
    private synchronized boolean remember(AtStart one) {
        if (started) {
            one.recovery().started();
            return false;
        }
        if (atStart.isEmpty()) {
            // A JVM hook, because Spring Boot's shutdown handlers wait for the context, which waits for the blocked
            // startup.
            Runtime.getRuntime().addShutdownHook(exit);
        }
        atStart.add(one);
        return true;
    }

    private void makeFence(FenceSchema schema) {
        try {
            ensure(schema);
        } catch (SQLException e) {
            LOG.warn("Could not create the fence table yet. Branches fail until it exists, problem={}", e.toString());
            BackgroundWork again = new BackgroundWork(1);
            remember(again);
            again.repeat("create the fence table", settings.get().interval(), () -> tryAgain(schema, again));
        }
    }

    private synchronized void remember(BackgroundWork work) {
        later.add(work);
    }

    private static void tryAgain(FenceSchema schema, BackgroundWork work) {
        try {
            ensure(schema);
            schema.warnOfPublications();
            work.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void ensure(FenceSchema schema) throws SQLException {
        try {
            if (schema.ensure() == FenceSchema.Result.MADE) {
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

    @Override
    public synchronized void start() {
        started = true;
        forgetExit();
        atStart.forEach(each -> each.recovery().started());
        atStart.clear();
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
        abandon();
        forgetExit();
        later.forEach(BackgroundWork::close);
    }

    private synchronized void abandon() {
        atStart.forEach(each -> each.recovery().close());
        atStart.clear();
    }

    /**
     * Handles a shutdown during startup. Application work that is blocked by a prepared branch would otherwise prevent
     * the exit.
     */
    void exit() {
        List<AtStart> held;
        synchronized (this) {
            held = atStart.stream().filter(each -> each.recovery().isHeld()).toList();
            abandon();
        }
        held.forEach(each -> each.giveUp().run());
    }

    private void forgetExit() {
        try {
            Runtime.getRuntime().removeShutdownHook(exit);
        } catch (IllegalStateException alreadyShuttingDown) {
            LOG.debug("The process is already shutting down", alreadyShuttingDown);
        }
    }
}
