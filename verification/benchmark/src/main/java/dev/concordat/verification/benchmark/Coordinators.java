package dev.concordat.verification.benchmark;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of packaged coordinators with default settings, one process per node. */
public final class Coordinators implements AutoCloseable {

    /** The packaged coordinator. */
    public static final Path JAR = Build.CURRENT.coordinator();

    private final ProcessReaper reaper;
    private final List<JavaProcess> nodes;

    /** Starts the nodes and waits until all are ready. */
    public Coordinators(int count) {
        this(count, Build.CURRENT, Settings.JVM);
    }

    public Coordinators(int count, Build build, List<String> jvmOptions) {
        try {
            Path data = Files.createTempDirectory("concordat-benchmark-");
            this.reaper = ProcessReaper.start(data);
            CoordinatorLauncher launcher = CoordinatorLauncher.of(build.coordinator(), jvmOptions);
            List<String> names =
                    IntStream.range(0, count).mapToObj(index -> "n" + index).toList();
            this.nodes = CoordinatorNode.cluster(names, data).stream()
                    .map(node -> launcher.start(node, log(node), reaper))
                    .toList();
            nodes.forEach(JavaProcess::awaitReady);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path log(CoordinatorNode node) {
        return Settings.TARGET.resolve(node.name() + "-" + node.url().getPort() + ".log");
    }

    /** Returns the leader's HTTP port. */
    public int leaderPort() {
        return await().until(new Cluster(nodes)::leader, Optional::isPresent)
                .orElseThrow()
                .url()
                .getPort();
    }

    public String urls() {
        return nodes.stream().map(node -> node.url().toString()).collect(Collectors.joining(","));
    }

    public List<ProcessHandle> processes() {
        return nodes.stream()
                .map(node -> ProcessHandle.of(node.pid()).orElseThrow())
                .toList();
    }

    @Override
    public void close() {
        nodes.forEach(JavaProcess::stop);
        reaper.close();
    }
}
