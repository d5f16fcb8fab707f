package dev.concordat.verification.benchmark.coordinator;

import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.benchmark.failover.AckingParticipant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures the commits per second of the coordinators alone, and their CPU time per commit. */
class CommitBenchmark {

    private final Settings settings = Settings.ofSystem();

    @Test
    void oneNode() throws InterruptedException {
        try (Coordinators one = new Coordinators(1)) {
            Throughput.measure("one node", one, settings, settings.warmUp(), new Report("one-node"));
        }
    }

    @Test
    void oneNodeWithC1Only(@TempDir Path data) throws IOException, InterruptedException {
        Report report = new Report("one-node-c1");
        try (SmallNode node = SmallNode.start(data);
                AckingParticipant bank = new AckingParticipant()) {
            List<ProcessHandle> nodes = List.of(node.handle());
            List<Integer> ports = List.of(node.port());
            Throughput.measure("batched", nodes, ports, settings, settings.warmUp(), report);
            CommitLoad load = new CommitLoad(nodes, bank.url(), settings.slice().multipliedBy(settings.rounds()));
            report.add("- one commit per request: " + load.single(64, ports).describe());
        }
    }

    @Test
    void threeNodes() throws InterruptedException {
        Report report = new Report("three-nodes");
        try (Coordinators three = new Coordinators(3)) {
            Throughput.measure("requests to the leader", three, settings, settings.warmUp(), report);
            Throughput.measure(
                    "requests to any node",
                    three.processes().values(),
                    three.ports(),
                    settings,
                    settings.warmUp(),
                    report);
        }
    }
}
