package dev.concordat.verification.site;

import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Creates further clusters beside the {@linkplain SharedServers shared} one. */
public final class SingleNodeCluster {

    private SingleNodeCluster() {}

    /** Starts the only node of a cluster, without waiting until it is ready. */
    public static JavaProcess start(String id, Path data, ProcessReaper leash, String... extra) {
        int port = Ports.free();
        String url = "http://127.0.0.1:" + port;
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=" + port,
                "--concordat.url=" + url,
                "--concordat.cluster-id=" + id,
                "--concordat.raft.address=127.0.0.1:" + Ports.free(),
                "--concordat.data-dir=" + data.resolve("cluster-" + id)));
        arguments.addAll(List.of(extra));
        JavaProcess node = new JavaProcess(
                SharedServers.coordinator("cluster-" + id, arguments, URI.create(url)),
                Path.of("target/site-logs", "cluster-" + id + "-" + port + ".log"),
                leash);
        node.start();
        return node;
    }
}
