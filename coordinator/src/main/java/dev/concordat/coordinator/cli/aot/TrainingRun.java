package dev.concordat.coordinator.cli.aot;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.util.FileSystemUtils;

/** Runs a temporary, isolated node with dummy transactions, while its JVM records the AOT cache. */
final class TrainingRun implements AutoCloseable {

    private static final int ROUNDS = 150;
    static final int TRANSACTIONS = ROUNDS * (1 + PollingWorkload.TRANSACTIONS_PER_ROUND);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 100;
    private static final int OK = 200;
    private static final Pattern BRANCH = Pattern.compile("\\{\"transaction\":\"[0-9A-Z]+\",\"branch\":\"[^\"]+\"");

    private final TransactionIds ids = new TransactionIds(InstantSource.system());
    private final Path directory;
    private final URI url;
    private final ClusterClient node;
    private final Process process;
    private final HttpServer participant;

    /**
     * Starts the node.
     *
     * @param target the directory in which it leaves the cache, and nothing else
     */
    TrainingRun(Path target, Path jar) throws IOException {
        directory = Files.createDirectory(target.resolve("practice"));
        url = URI.create("http://127.0.0.1:" + freePort() + "/");
        node = new ClusterClient(List.of(url), null);
        participant = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        participant.setExecutor(
                Executors.newCachedThreadPool(task -> Thread.ofVirtual().unstarted(task)));
        ProcessBuilder builder = new ProcessBuilder(
                        Unpack.java(),
                        cacheOutput(target),
                        "-Xlog:aot=off",
                        "-jar",
                        jar.toString(),
                        "--server.port=" + url.getPort(),
                        "--concordat.raft.address=127.0.0.1:" + freePort(),
                        "--concordat.data-dir=" + directory.resolve("data"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        // The environment's settings are meant for the real node.
        builder.environment().clear();
        process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "end of the training run"));
    }

    private static String cacheOutput(Path target) {
        return "-XX:AOTCacheOutput=" + target.resolve(Unpack.CACHE);
    }

    /** Kills the training node left behind by a command that was itself killed. */
    static void killOrphans(Path target) {
        ProcessHandle.allProcesses()
                .filter(process -> process.info().arguments().stream()
                        .flatMap(Arrays::stream)
                        .anyMatch(cacheOutput(target)::equals))
                .forEach(orphan -> {
                    orphan.destroyForcibly();
                    orphan.onExit().join();
                });
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Sends the requests that a node typically serves. */
    void run() throws IOException, InterruptedException {
        awaitReadiness();
        participant.createContext("/", exchange -> {
            String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            byte[] response = BRANCH.matcher(request)
                    .results()
                    .map(branch -> branch.group() + ",\"result\":\"done\"}")
                    .collect(Collectors.joining(",", "{\"results\":[", "]}"))
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(OK, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        participant.start();
        String address = "http://127.0.0.1:" + participant.getAddress().getPort();
        String branches =
                "{\"branches\":[{\"branch\":\"1\",\"participant\":\"practice\",\"vote\":\"prepared\",\"callback\":\""
                        + address + "\"}]}";
        for (int i = 0; i < ROUNDS; i++) {
            TransactionId transaction = ids.next();
            node.post("v1/transactions/" + transaction + "/commit", "status", branches);
            node.post(
                    "v1/outcomes",
                    "outcomes",
                    "{\"inquiries\":[{\"transaction\":\"" + transaction + "\",\"branch\":\"1\"}]}");
        }
        PollingWorkload polling = new PollingWorkload(node, ids::next);
        for (int i = 0; i < ROUNDS; i++) {
            polling.runRound();
        }
        node.get("v1/transactions", "items");
        node.get("v1/participants", "participants");
        node.get("v1/cluster", "node");
        node.probe(url, "actuator/prometheus");
    }

    private void awaitReadiness() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (process.isAlive() && System.nanoTime() < deadline) {
            try {
                if (node.probe(url, "actuator/health/readiness").status() == OK) {
                    return;
                }
            } catch (IOException notReady) {
                // Retried below.
            }
            process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        throw failure("did not start");
    }

    /** Stops the node, which then writes the AOT cache. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        if (!process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw failure("did not stop");
        }
    }

    private ClientFailure failure(String problem) throws IOException {
        String output = Files.readString(directory.resolve("log")).strip();
        return new ClientFailure(
                "The node of the training run " + problem + (output.isEmpty() ? "" : ", with this output: " + output),
                "Start the unpacked jar by java -jar; it is complete without this step");
    }

    @Override
    public void close() throws IOException {
        participant.stop(0);
        process.destroyForcibly();
        FileSystemUtils.deleteRecursively(directory);
    }
}
