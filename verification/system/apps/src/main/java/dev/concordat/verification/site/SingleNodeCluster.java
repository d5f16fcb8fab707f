package dev.concordat.verification.site;

import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.nio.file.Path;

/** Creates further clusters beside the {@linkplain SharedServers shared} one. */
public final class SingleNodeCluster {

    private SingleNodeCluster() {}

    /** Starts the only node of a cluster, without waiting until it is ready. */
    public static JavaProcess start(String id, Path data, ProcessReaper leash, String... extra) {
        String name = "cluster-" + id;
        CoordinatorNode node = CoordinatorNode.single(name, data.resolve(name))
                .withOwnUrl()
                .with("--concordat.cluster-id=" + id)
                .with(extra);
        Path log = Path.of("target/site-logs", name + "-" + node.url().getPort() + ".log");
        return SharedServers.launcher().start(node, log, leash);
    }
}
