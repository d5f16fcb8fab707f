package dev.concordat.verification.benchmark.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Measures how the loss of a node affects clients. Three coordinators run
 * as processes on the loopback address, or on separate hosts for network isolation. The clients use the starter's
 * client. Fails if an acknowledged commit was lost.
 */
class FailoverBenchmark {

    private static final int CLIENTS = 4;
    private static final int NODES = 3;

    /** Each client's pause while gaps are measured, which leaves CPU time for restarting nodes. */
    private static final Duration BETWEEN_COMMITS = Duration.ofMillis(100);

    /** A placeholder token for nodes that do not check one. */
    private static final String NO_TOKEN = "none";

    /** The shortest retention that the API's clients tolerate, which keeps the state small in a run of any length. */
    private static final List<String> ARGUMENTS =
            List.of("--concordat.max-lifetime=PT5M", "--concordat.outcome-retention=PT5M");

    /** How much longer than the control a planned restart may pause commits. */
    private static final Duration RESTART_GOAL = Duration.ofSeconds(2);

    private final Path target = Settings.TARGET.resolve("failover");
    private final List<String> report = new ArrayList<>();

    @Test
    void measure() throws Exception {
        boolean loopbackIsClean = onLoopback(Settings.REPOSITORY);
        boolean clean = onHosts(Settings.REPOSITORY) && loopbackIsClean;
        report.forEach(new Report("failover")::add);
        assertThat(clean).as("every acknowledged commit is still committed").isTrue();
    }

    /** Uses the sample bank, because a restart also interrupts the services' polls and voting rounds. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void plannedRestarts() throws Exception {
        Report table = new Report("restarts");
        List<RestartExperiment.Step> steps = new ArrayList<>();
        try (MovableStack stack = new MovableStack(Settings.REPOSITORY, target.resolve("restart-logs"))) {
            stack.start();
            try (RestartExperiment experiment = new RestartExperiment(stack)) {
                experiment.warmUp();
                table.add(RestartExperiment.Step.HEADER);
                Consumer<RestartExperiment.Step> results = step -> {
                    steps.add(step);
                    table.add(step.toString());
                };
                for (int round = 0; round < times("restarts", 1); round++) {
                    experiment.rollingRestart(false, results);
                    experiment.rollingRestart(true, results);
                }
                table.add(experiment.loseLeader(new Outage.Pause()).toString());
            }
        }
        assertThat(steps).allSatisfy(step -> {
            assertThat(step.pause()).isLessThanOrEqualTo(step.controlPause().plus(RESTART_GOAL));
            assertThat(step.failures()).isZero();
        });
    }

    private boolean onLoopback(Path repository) throws Exception {
        Map<String, List<String>> arguments = Map.of("n1", ARGUMENTS, "n2", ARGUMENTS, "n3", ARGUMENTS);
        StackPlan plan = new StackPlan(repository, target.resolve("logs"), StackPorts.free(NODES), arguments);
        return measure(plan, "127.0.0.1", NO_TOKEN, (cluster, participant, experiments) -> {
            // Gaps are measured with paced commits, and throughput with unpaced ones.
            try (Committers clients = clients(cluster, participant, NO_TOKEN, BETWEEN_COMMITS)) {
                report.addAll(experiments.loseLeader(new Outage.Kill(), times("kills", 10), clients));
                report.addAll(experiments.loseLeader(new Outage.Pause(), times("pauses", 5), clients));
            }
            try (Committers clients = clients(cluster, participant, NO_TOKEN, Duration.ZERO)) {
                report.addAll(experiments.oneNodeDown(times("turns", 1), clients));
            }
        });
    }

    /** Runs the isolation experiment, which needs network namespaces. It is skipped if no isolations are requested. */
    private boolean onHosts(Path repository) throws Exception {
        if (times("isolations", 0) == 0) {
            return true;
        }
        try (IsolatedHosts hosts = new IsolatedHosts()) {
            StackPlan plan = hosts.plan(repository, target.resolve("logs"), ARGUMENTS);
            return measure(plan, hosts.clientAddress(), IsolatedHosts.TOKEN, (cluster, participant, experiments) -> {
                try (Committers clients = clients(cluster, participant, IsolatedHosts.TOKEN, BETWEEN_COMMITS)) {
                    report.addAll(experiments.loseLeader(hosts.isolation(), times("isolations", 0), clients));
                }
            });
        }
    }

    private boolean measure(StackPlan plan, String address, String token, Measurement measurement) throws Exception {
        try (FailoverCluster cluster = new FailoverCluster(plan, token);
                AckingParticipant participant = new AckingParticipant(address)) {
            cluster.start();
            CommitCheck evidence = new CommitCheck(
                    Committers.newClient(cluster.urls(), token, Duration.ofSeconds(10), Duration.ofSeconds(5)));
            measurement.run(cluster, participant.url(), new Experiments(cluster, evidence));
            report.add("acknowledged commits asked for again: " + evidence.checked() + ", lost or changed: "
                    + evidence.violations().size());
            report.addAll(evidence.violations());
            return evidence.violations().isEmpty();
        }
    }

    /** The experiments to run on one cluster. */
    private interface Measurement {
        void run(FailoverCluster cluster, String participant, Experiments experiments) throws InterruptedException;
    }

    private static Committers clients(FailoverCluster cluster, String participant, String token, Duration pause) {
        return new Committers(cluster.urls(), token, participant, CLIENTS, pause);
    }

    private static int times(String property, int usual) {
        return Integer.getInteger("benchmark." + property, usual);
    }
}
