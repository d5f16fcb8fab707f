package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.Release;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three coordinators of a release, which a test replaces one by one with this build. Closing kills them. */
final class UpgradingCluster implements AutoCloseable {

    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final String members =
            NAMES.stream().map(name -> name + "=127.0.0.1:" + Ports.free()).collect(Collectors.joining(","));
    private final List<JavaProcess> nodes = new ArrayList<>();
    private final Path data;
    private final ProcessReaper reaper;

    /** Starts the nodes without waiting. */
    UpgradingCluster(Release release, Path data) {
        this.data = data;
        this.reaper = ProcessReaper.start(data);
        Path jar = UnpackedJar.unpacked(release.coordinator()).jar();
        for (String name : NAMES) {
            URI url = URI.create("http://127.0.0.1:" + Ports.free());
            nodes.add(start(new JavaProcess.Command(
                    name, List.of(), jar, UnpackedJar.SMALL_JVM_OPTIONS, arguments(name, url), url)));
        }
    }

    List<URI> urls() {
        return nodes.stream().map(JavaProcess::url).toList();
    }

    /** Ends the node in the given way, and starts this build on its directory. */
    void upgrade(int node, Consumer<JavaProcess> end) {
        JavaProcess old = nodes.get(node);
        end.accept(old);
        nodes.set(node, start(SharedServers.coordinator(old.name(), arguments(old.name(), old.url()), old.url())));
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

    private List<String> arguments(String name, URI url) {
        return List.of(
                "--server.port=" + url.getPort(),
                "--concordat.node-id=" + name,
                "--concordat.raft.members=" + members,
                // Several JVMs start at once, and then pause for longer than the default.
                "--concordat.raft.election-timeout=1s",
                "--concordat.data-dir=" + data.resolve(name));
    }

    private JavaProcess start(JavaProcess.Command command) {
        JavaProcess node =
                new JavaProcess(command, Path.of("target/site-logs", "upgrading-" + command.name() + ".log"), reaper);
        node.start();
        return node;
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
