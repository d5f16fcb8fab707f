package dev.concordat.verification.upgrade;

import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Three coordinators of a release, which a test replaces one by one with this build. Closing kills them. */
final class UpgradingCluster implements AutoCloseable {

    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final List<CoordinatorNode> members;
    private final List<JavaProcess> nodes = new ArrayList<>();
    private final ProcessReaper reaper;

    /** Starts the nodes without waiting. */
    UpgradingCluster(Release release, Path data) {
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
        awaitReady();
    }

    void awaitReady() {
        nodes.forEach(JavaProcess::awaitReady);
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
}
