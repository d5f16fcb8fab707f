package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A service whose URL has both hosts of its database, which can be stalled under load. */
final class StallSite {

    private static final int POOL_SIZE = 10;

    /** The manual's budget: the application's pool, phase two, and the checks of long waits. */
    static final int SESSION_BUDGET = POOL_SIZE + 8 + 2;

    /** How long the load runs as a warm-up and after a stall. */
    private static final Duration MARGIN = Duration.ofSeconds(4);

    private final URI coordinator;
    private final StallServers servers;
    private final JavaProcess service;

    enum Stall {
        BACKUP_LOCK,
        FENCE_LOCK,
        ABSENT_STANDBY,
        LARGE_ROLLBACK
    }

    /** What happened in a stall that began and ended at these times of {@link System#nanoTime}. */
    record Report(long begin, long end, boolean blocks, List<StallLoad.Result> results, int mostSessions) {}

    StallSite(String name, StallServers servers, URI coordinator, Path jar, ProcessReaper reaper) {
        this.coordinator = coordinator;
        this.servers = servers;
        execute(
                servers.database(),
                Entries.SCHEMA,
                "create table ballast (id serial primary key, a char(32) not null)",
                "create index ballast_a on ballast (a)",
                "create table seed (n int primary key)",
                IntStream.range(0, 5_000)
                        .mapToObj(n -> "(" + n + ")")
                        .collect(Collectors.joining(",", "insert into seed values ", "")));
        this.service = FailoverSite.startService(
                "stall-" + name,
                jar,
                List.of(),
                Map.of(
                        "spring.application.name", name,
                        "spring.main.sources", JdbcEntries.class.getName() + "," + StallController.class.getName(),
                        "spring.datasource.url", servers.url(),
                        "spring.datasource.username", servers.database().user(),
                        "spring.datasource.hikari.maximum-pool-size", String.valueOf(POOL_SIZE),
                        "concordat.coordinator.urls", coordinator.toString()),
                reaper);
        service.awaitReady();
    }

    /** Sends load for a while, because the first transactions of a JVM are slow. */
    void warmUp() throws SQLException, InterruptedException {
        try (StallLoad load = new StallLoad(coordinator, service.url(), servers)) {
            load.start();
            // The warm-up is a period of load, with no condition to wait for.
            Thread.sleep(MARGIN);
            assertThat(load.finish()).allMatch(StallLoad.Result::visible);
        }
    }

    Report run(Stall stall, Duration length) throws SQLException, InterruptedException {
        try (StallLoad load = new StallLoad(coordinator, service.url(), servers)) {
            // A prepared branch would block a lock on a table.
            boolean withPrepared = stall == Stall.ABSENT_STANDBY
                    || (stall == Stall.BACKUP_LOCK && servers instanceof StallServers.MySql);
            long prepared = stall == Stall.LARGE_ROLLBACK
                    ? load.prepare(servers.writingFor(length))
                    : withPrepared ? load.prepare(Duration.ZERO) : 0;
            load.start();
            // The stall must meet a load that is already running.
            Thread.sleep(1_500);
            long begin = System.nanoTime();
            long end;
            try (Connection admin = servers.admin().connect();
                    Statement statement = admin.createStatement()) {
                switch (stall) {
                    case BACKUP_LOCK -> statement.execute(servers.backupLock());
                    case FENCE_LOCK -> statement.execute(servers.fenceLock());
                    case ABSENT_STANDBY -> servers.stopStandby();
                    case LARGE_ROLLBACK -> load.abort(prepared);
                }
                if (withPrepared) {
                    load.commit(prepared);
                }
                // This is the stall: the lock stays held, the standby stays down, or the rollback runs.
                Thread.sleep(length);
                if (stall == Stall.ABSENT_STANDBY) {
                    servers.startStandby();
                }
                if (stall == Stall.LARGE_ROLLBACK) {
                    await().atMost(Shop.LIMIT).until(() -> System.nanoTime() - load.lastRollback() > 1_000_000_000L);
                }
                end = stall == Stall.LARGE_ROLLBACK ? Math.max(begin, load.lastRollback()) : System.nanoTime();
            }
            // The load continues, so that the report has transactions that began after the stall.
            Thread.sleep(MARGIN);
            List<StallLoad.Result> results = load.finish();
            Leftovers leftovers = new Leftovers(List.of(servers.admin()), List.of());
            await().atMost(Shop.LIMIT)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> assertThat(leftovers.find()).isEmpty());
            boolean blocks = stall != Stall.LARGE_ROLLBACK || servers.rollbackBlocksCommits();
            return new Report(begin, end, blocks, results, load.mostSessions());
        }
    }
}
