package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Runs the probe while a cluster is added, another is drained, and a third is killed. {@code -Dprobe.clusters.runs} sizes each stage. */
@Tag("campaign")
class ProbeClustersIT {

    private static final int RUNS = Integer.getInteger("probe.clusters.runs", 20);
    private static final String CLUSTERS = "concordat.coordinator.clusters.";

    private final Map<String, URI> clusters =
            new LinkedHashMap<>(Map.of("concordat", SharedServers.shared().coordinator()));
    private final Set<String> deciding = ConcurrentHashMap.newKeySet();
    private long nextSeed = 1;

    @Test
    void nothingIsHalfDoneWhileClustersAreAddedDrainedAndKilled(@TempDir Path data) throws Exception {
        try (ProcessReaper leash = ProcessReaper.start(data)) {
            JavaProcess b = SingleNodeCluster.start("b", data, leash);
            JavaProcess c = SingleNodeCluster.start("c", data, leash);
            clusters.putAll(Map.of("b", b.url(), "c", c.url()));
            Stream.of(b, c).forEach(JavaProcess::awaitReady);
            try (ProbeTestBed bed = new ProbeTestBed("clusters", PlanOptions.whole(), this::settings, this::status)) {
                Probe probe = new Probe(bed);
                stage(
                        probe,
                        true,
                        () -> bed.reconfigure(
                                Map.of(CLUSTERS + "c.urls", c.url().toString(), CLUSTERS + "c.weight", "2")));
                stage(probe, true, () -> bed.reconfigure(Map.of(CLUSTERS + "b.draining", "true")));
                assertThat(deciding).containsOnly("concordat", "b", "c");

                deciding.clear();
                stage(probe, false, () -> {
                    c.kill();
                    c.start();
                    c.awaitReady();
                });
                assertThat(deciding).doesNotContain("b");

                command(bed, data, 0, "drained", "--quiet=0s", "--coordinator=" + b.url());
                String audit =
                        command(bed, data, 0, "audit", "--settle=1s", "--coordinator=" + b.url() + "," + c.url());
                assertThat(audit).contains("cluster b, ", "cluster c, ");
            }
        }
    }

    /** The stock is a process that is not reconfigured, so it knows the new cluster from the start. */
    private Map<String, String> settings(Service service) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(CLUSTERS + "b.urls", String.valueOf(clusters.get("b")));
        if (service == Service.STOCK) {
            settings.put(CLUSTERS + "c.urls", String.valueOf(clusters.get("c")));
            settings.put(CLUSTERS + "b.draining", "true");
        }
        // The sequential increments need each outcome, also from a cluster that restarts on a busy machine.
        settings.put("concordat.coordinator.decision-budget", "120s");
        settings.put("concordat.await-completion", "120s");
        return settings;
    }

    private void stage(Probe probe, boolean faultFree, Runnable event) {
        List<Plan> plans = LongStream.range(nextSeed, nextSeed + RUNS)
                .mapToObj(seed -> new PlanGenerator(seed, PlanOptions.chosen()).generate())
                .toList();
        nextSeed += RUNS;
        assertThat(probe.run(plans, event, faultFree).stream()
                        .filter(run -> !run.violations().isEmpty())
                        .map(Probe.Run::describe))
                .isEmpty();
    }

    /** Returns the status at the only cluster that knows the transaction. */
    private Optional<String> status(String transaction) {
        Map<String, String> found = new LinkedHashMap<>();
        clusters.forEach((id, url) -> status(url, transaction).ifPresent(status -> found.put(id, status)));
        assertThat(found).as("clusters that know " + transaction).hasSizeLessThan(2);
        deciding.addAll(found.keySet());
        return found.values().stream().findFirst();
    }

    private static Optional<String> status(URI cluster, String transaction) {
        try (InputStream body = cluster.resolve("/v1/transactions/" + transaction)
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return Optional.of(JsonMapper.shared().readTree(body).path("status").asString());
        } catch (FileNotFoundException unknown) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command of the coordinator's jar on all databases, checks its exit code, and returns its output. */
    private static String command(ProbeTestBed bed, Path directory, int exitCode, String... words)
            throws IOException, InterruptedException {
        CoordinatorLauncher jar = SharedServers.launcher();
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                jar.jar().toString()));
        line.addAll(List.of(words));
        bed.databases().forEach(database -> line.add("--database=" + database.url()));
        Database any = bed.databases().iterator().next();
        line.add("--user=" + any.user());
        Path output = directory.resolve(words[0] + ".txt");
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("PGPASSWORD", any.password());
        Process process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        String text = Files.readString(output);
        // No finding may concern a transaction.
        assertThat(text).doesNotContain("could not").doesNotContainPattern("[0-9A-Z]{26}");
        assertThat(process.exitValue()).as(text).isEqualTo(exitCode);
        return text;
    }
}
