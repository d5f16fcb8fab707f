package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs all features with retentions of seconds while processes restart. It runs only if its tag or name is selected.
 *
 * <pre>
 * mvn -Dskip.unit.tests -Dit.test=SoakIT -pl verification/system/e2e -am verify -Dsoak.minutes=60 -Dsoak.rate=2
 * </pre>
 *
 * <p>{@code SoakIT} runs a {@link Deployment}: the sample, and two services with the features that it lacks. They have
 * the README's settings, and one operation selects early prepare. It needs nginx. The rate is in operations per second,
 * sent in bursts. During bursts, it rolls the
 * coordinators, replaces instances and restarts the databases. It also requests snapshots, transfers leadership every
 * minute and backdates tombstones, because those cleanups have no setting.
 *
 * <p>It fails if rows, listeners or cached values contradict the {@link Responses}, there are {@link Leftovers}, a feature
 * stops succeeding, or one of these rises through all three thirds of the second half:
 *
 * <ul>
 *   <li>live heap, threads, descriptors or metric series of the node and the four services that run throughout that
 *       half;
 *   <li>a node's data directory, or the size, rows or oldest row's age of one of Concordat's tables.
 * </ul>
 *
 * <p>It misses heap growth below 1 MB, and leaks that end with a leader's term. Runs much shorter than an hour may
 * report warm-up as growth. Samples, class histograms and logs are written to {@code verification/system/e2e/target/soak-*}.
 * With {@code -Dsoak.key-retention=off} the test must fail.
 */
@Tag("campaign")
class SoakIT {

    @Test
    void auditIsCleanAndNothingGrowsInTheSecondHalf() throws Exception {
        Settings settings = Settings.fromSystemProperties();
        System.out.println("Samples and logs: " + settings.output());
        try (Deployment deployment = new Deployment(settings);
                LraWorkload lras = new LraWorkload(deployment.firstNode().url())) {
            deployment.start();
            List<Workload> workloads = List.of(
                    new BankWorkload(deployment),
                    new PurchaseWorkload(deployment),
                    new OrderWorkload(deployment),
                    lras,
                    new CoordinatorWorkload(deployment));
            Recorder recorder = new Recorder(settings);
            try (Scheduler scheduler = new Scheduler(recorder)) {
                scheduleLoad(scheduler, workloads, settings.rate());
                scheduleSamples(scheduler, settings, deployment, recorder);
                new Accelerator(deployment).schedule(scheduler);
                new Restarts(deployment, recorder).runFor(settings.duration());
            }

            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(recorder.violations()).as("second half").isEmpty();
            for (Workload workload : workloads) {
                assertEventually(softly, workload::audit);
            }
            assertEventually(
                    softly, () -> assertThat(deployment.leftovers().find()).isEmpty());
            softly.assertThatCode(() -> runAuditCommand(deployment)).doesNotThrowAnyException();
            softly.assertAll();
        }
    }

    private static void assertEventually(SoftAssertions softly, ThrowingRunnable audit) {
        softly.assertThatCode(() -> await().atMost(Duration.ofMinutes(3))
                        .pollInterval(Duration.ofSeconds(2))
                        .ignoreExceptions()
                        .untilAsserted(audit))
                .doesNotThrowAnyException();
    }

    private static void runAuditCommand(Deployment deployment) {
        Database orders = deployment.database("orders");
        Database stock = deployment.database(Deployment.STOCK);
        AuditCommand.Result audit = AuditCommand.of(deployment.stack())
                .run(
                        orders.user(),
                        "--database=" + orders.url(),
                        "--database=" + stock.url() + "&user=" + stock.user());
        assertThat(audit.code()).as("audit: %s%s", audit.out(), audit.err()).isZero();
    }

    private static void scheduleLoad(Scheduler scheduler, List<Workload> workloads, double rate) {
        Map<String, Scheduler.Task> operations = new TreeMap<>();
        workloads.forEach(workload -> operations.putAll(workload.operations()));
        long attempts = Math.max(1, Math.round(rate * Settings.BURST_SECONDS / operations.size()));
        Duration period = Duration.ofSeconds(Settings.BURST_SECONDS);
        operations.forEach((name, operation) -> scheduler.repeatInBursts(name, period, attempts, operation));
    }

    private static void scheduleSamples(
            Scheduler scheduler, Settings settings, Deployment deployment, Recorder recorder) {
        Duration interval = settings.sampleInterval();
        ProcessSampler sampler = new ProcessSampler(settings, recorder);
        for (JavaProcess process : deployment.survivors()) {
            scheduler.repeat("JVM sample of " + process.name(), interval, () -> sampler.sampleJvm(process));
        }
        for (JavaProcess node : deployment.stack().coordinators()) {
            Path directory = deployment.stack().dataDirectory(node);
            scheduler.repeat("directory sample of " + node.name(), interval, () -> sampler.sampleDirectory(directory));
        }
        scheduler.repeat("table sample", interval, new TableSampler(settings, deployment, recorder)::sample);
    }
}
