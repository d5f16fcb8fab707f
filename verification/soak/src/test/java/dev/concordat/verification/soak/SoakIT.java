package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Runs all features with retentions of seconds while processes restart. Only the profile {@code endurance} runs it. */
class SoakIT {

    @Test
    void auditIsCleanAndNothingGrowsInTheSecondHalf() throws Exception {
        Settings settings = Settings.fromSystemProperties();
        System.out.println("Samples and logs: " + settings.output());
        try (Deployment deployment = new Deployment(settings);
                LraWorkload lras = new LraWorkload(deployment.firstNode().url())) {
            deployment.start();
            List<Workload> workloads = List.of(
                    new BankWorkload(deployment.stack()),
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
                softly.assertThatCode(() -> await().atMost(Duration.ofMinutes(3))
                                .pollInterval(Duration.ofSeconds(2))
                                .ignoreExceptions()
                                .untilAsserted(workload::audit))
                        .doesNotThrowAnyException();
            }
            softly.assertThatCode(() -> runAuditCommand(deployment)).doesNotThrowAnyException();
            softly.assertAll();
        }
    }

    private static void runAuditCommand(Deployment deployment) {
        Database orders = deployment.database("orders");
        AuditCommand.Result audit =
                AuditCommand.of(deployment.stack()).run(orders.user(), "--database=" + orders.url());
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
