package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.Release;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** Three coordinators of a release, which a test replaces one by one with this build. Closing kills them. */
final class UpgradingCluster implements AutoCloseable {

    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final List<CoordinatorNode> members;
    private final List<JavaProcess> nodes = new ArrayList<>();
    private final Path data;
    private final ProcessReaper reaper;

    /** Starts the nodes without waiting. */
    UpgradingCluster(Release release, Path data) {
        this.data = data;
        this.reaper = ProcessReaper.start(data);
        this.members = CoordinatorNode.cluster(NAMES, data);
        CoordinatorLauncher released = CoordinatorLauncher.small(UnpackedJar.unpacked(release.coordinator()));
        members.forEach(member -> nodes.add(start(released, member)));
    }

    List<URI> urls() {
        return nodes.stream().map(JavaProcess::url).toList();
    }

    /** Ends the node in the given way, and starts this build on its directory. */
    void upgrade(int node, Consumer<JavaProcess> end) {
        end.accept(nodes.get(node));
        nodes.set(node, start(SharedServers.launcher(), members.get(node)));
        nodes.forEach(JavaProcess::awaitReady);
    }

    /** Shuts the node down gracefully, which writes a snapshot, and starts the same version again. */
    void restart(int node) {
        nodes.get(node).stop();
        nodes.get(node).start();
        nodes.forEach(JavaProcess::awaitReady);
    }

    boolean hasSnapshot(int node) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve(NAMES.get(node)))) {
            return files.anyMatch(file -> String.valueOf(file.getFileName()).startsWith("snapshot."));
        }
    }

    /** Waits until every node is ready and has applied such a feature level. */
    void awaitLevel(IntPredicate expected) {
        for (JavaProcess node : nodes) {
            node.awaitReady();
            await().atMost(ServiceProcess.LIMIT)
                    .untilAsserted(() -> assertThat(level(node)).as(node.name()).matches(expected::test));
        }
    }

    @Override
    public void close() {
        reaper.close();
    }

    private JavaProcess start(CoordinatorLauncher launcher, CoordinatorNode member) {
        Path log = Path.of("target/site-logs", "upgrading-" + member.name() + ".log");
        // Several JVMs start at once, and then pause for longer than the default.
        return launcher.start(member.with("--concordat.raft.election-timeout=1s"), log, reaper);
    }

    private static int level(JavaProcess node) throws IOException {
        try (InputStream body =
                node.url().resolve("/actuator/prometheus").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("concordat_feature_level "))
                    .map(line -> (int) Double.parseDouble(line.substring(line.indexOf(' '))))
                    .findFirst()
                    .orElse(0);
        }
    }
}
