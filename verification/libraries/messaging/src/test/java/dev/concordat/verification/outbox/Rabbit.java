package dev.concordat.verification.outbox;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A RabbitMQ node from the rabbitmq-server package, with its own port mapper and files, on loopback only. */
public final class Rabbit implements AutoCloseable {

    private static final String SERVER = "/usr/lib/rabbitmq/bin/rabbitmq-server";

    public final int port = Ports.free();

    private final int mapperPort = Ports.free();
    private final int distributionPort = Ports.free();
    private final Path directory;
    private final ProcessReaper leash;
    private final Process mapper;
    private @Nullable Process node;

    public Rabbit() {
        try {
            directory = Files.createTempDirectory("concordat-rabbit");
            leash = ProcessReaper.start(directory);
            Files.writeString(directory.resolve("plugins"), "[].");
            mapper = launch(new ProcessBuilder("epmd", "-address", "127.0.0.1", "-port", Integer.toString(mapperPort)));
            start();
        } catch (IOException e) {
            throw new UncheckedIOException("Could not start RabbitMQ. Install the package rabbitmq-server", e);
        }
    }

    void start() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(SERVER);
        builder.environment()
                .putAll(Map.of(
                        "HOME", directory.toString(),
                        "ERL_EPMD_PORT", Integer.toString(mapperPort),
                        "RABBITMQ_NODENAME", "outbox@localhost",
                        "RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1",
                        "RABBITMQ_NODE_PORT", Integer.toString(port),
                        "RABBITMQ_DIST_PORT", Integer.toString(distributionPort),
                        "RABBITMQ_MNESIA_BASE", directory.resolve("data").toString(),
                        "RABBITMQ_LOG_BASE", directory.resolve("log").toString(),
                        "RABBITMQ_ENABLED_PLUGINS_FILE",
                                directory.resolve("plugins").toString(),
                        "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                                "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1} +sbwt none"));
        node = launch(builder);
        await().atMost(Duration.ofMinutes(3)).until(() -> !Ports.isFree(port));
    }

    private Process launch(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(new File("target/rabbitmq.log")))
                .start();
        leash.register(process);
        return process;
    }

    /** Kills the node and keeps its files. */
    void kill() {
        Process running = Objects.requireNonNull(node);
        List<ProcessHandle> children = running.descendants().toList();
        running.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        await().until(() -> Ports.isFree(port) && Ports.isFree(distributionPort));
    }

    @Override
    public void close() {
        kill();
        mapper.destroyForcibly();
        leash.close();
    }
}
