package dev.concordat.verification.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.concordat.verification.faults.StallLoad.Kind;
import dev.concordat.verification.faults.StallLoad.Result;
import dev.concordat.verification.faults.StallSite.Report;
import dev.concordat.verification.faults.StallSite.Stall;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.NeedsLocalMySql;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;

/**
 * Stalls healthy databases under load. Global transactions must be disturbed no longer than local ones, plus 2 s, and the service
 * must stay within its budget of sessions. The products run concurrently, each with its own servers and service.
 */
@Tag("slow")
@NeedsLocalMySql
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class StallIT {

    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    /** Separates the ends of the products' stalls, because their backlogs would compete for the machine's processors. */
    private static final Duration STAGGER = Duration.ofSeconds(5);

    @Test
    void aBackupOfMariaDbDisturbsNoLongerThanItLasts() throws IOException {
        verify(Map.of("mariadb", StallIT::mariaDb), List.of(Stall.BACKUP_LOCK), Duration.ofSeconds(8));
    }

    @Test
    @Tag("campaign")
    @EnabledIfSystemProperty(named = "test.replicated", matches = "true", disabledReason = "run .ci/release replicated")
    void everyStallOfEveryProductDisturbsNoLongerThanItLasts() throws IOException {
        verify(
                Map.of(
                        "postgresql", StallServers.Postgres::start,
                        "mariadb", StallIT::mariaDb,
                        "mysql", () -> StallServers.MySql.start(MySqlCluster.home())),
                List.of(Stall.values()),
                Duration.ofSeconds(20));
    }

    private static StallServers mariaDb() throws IOException {
        return StallServers.MySql.start(LocalMySql.bundledHome());
    }

    private static void verify(Map<String, Callable<StallServers>> products, List<Stall> stalls, Duration length)
            throws IOException {
        Path directory = Files.createTempDirectory("concordat-stall-");
        // The products go through the stalls together, so that none is measured while another one starts or writes
        // ballast.
        Phaser together = new Phaser(products.size());
        Queue<Executable> checks = new ConcurrentLinkedQueue<>();
        try (ProcessReaper reaper = ProcessReaper.start(directory);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            JavaProcess coordinator = SharedServers.loneCoordinator("stall-coordinator", directory, reaper);
            coordinator.start();
            Path jar = FailoverSite.serviceJar(directory);
            coordinator.awaitReady();
            List<String> names = List.copyOf(products.keySet());
            products.forEach((name, product) -> {
                Future<Boolean> run = threads.submit(() -> {
                    try (StallServers servers = product.call()) {
                        StallSite site = new StallSite(name, servers, coordinator.url(), jar, reaper);
                        site.warmUp();
                        for (Stall stall : stalls) {
                            together.arriveAndAwaitAdvance();
                            Thread.sleep(STAGGER.multipliedBy(names.indexOf(name)));
                            Report report = site.run(stall, length);
                            print(name, stall, report);
                            checks.add(() -> check(name + " " + stall, report));
                        }
                        return true;
                    } finally {
                        together.arriveAndDeregister();
                    }
                });
                checks.add(run::get);
            });
        }
        assertAll(checks);
    }

    private static void check(String name, Report report) {
        assertThat(report.mostSessions()).as("the sessions of %s", name).isLessThanOrEqualTo(StallSite.SESSION_BUDGET);
        for (Result result : report.results()) {
            String description = "%s: %s at %.1f s, %s"
                    .formatted(name, result.kind(), seconds(result.begin() - report.begin()), result.response());
            assertThat(Duration.ofNanos(delay(report, result))).as(description).isLessThanOrEqualTo(TOLERANCE);
            if (!report.blocks() || result.begin() > resumed(report, report.end()) + TOLERANCE.toNanos()) {
                assertThat(result.response()).as(description).isEqualTo(ShopController.COMMITTED);
            }
            assertThat(result.visible() && result.response().startsWith(ShopController.ABORTED))
                    .as("an entry despite the abort of %s", description)
                    .isFalse();
        }
    }

    /** Returns how much later than the control a transaction has committed or failed. */
    private static long delay(Report report, Result result) {
        return result.end() - resumed(report, result.begin());
    }

    /** Returns when the stall had ended, and with it the local transactions begun until then. */
    private static long resumed(Report report, long begin) {
        long until = report.blocks() ? Math.max(begin, report.end()) : begin;
        return report.results().stream()
                .filter(result -> result.kind() == Kind.CONTROL && result.begin() <= until)
                .mapToLong(Result::end)
                .reduce(until, Math::max);
    }

    private static void print(String name, Stall stall, Report report) {
        System.out.printf(
                Locale.ROOT,
                "Stall %s %s of %.1f s: global transactions %+.1f s later than the control, %d of %d failed, at most %d sessions%n",
                name,
                stall,
                seconds(report.end() - report.begin()),
                seconds(report.results().stream()
                        .mapToLong(result -> delay(report, result))
                        .max()
                        .orElseThrow()),
                report.results().stream().filter(result -> !result.visible()).count(),
                report.results().size(),
                report.mostSessions());
    }

    private static double seconds(long nanos) {
        return nanos / 1e9;
    }
}
