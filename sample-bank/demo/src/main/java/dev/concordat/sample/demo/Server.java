package dev.concordat.sample.demo;

import dev.concordat.sample.driver.JsonClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A coordinator or a service: {@code java -jar} in a child process, which can be killed and started again. */
final class Server {

    private static final int START_SECONDS = 240;
    private static final int STOP_SECONDS = 10;

    /** These let six JVMs start quickly on a small machine. They are not for production. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:+UseSerialGC",
            "-XX:MetaspaceSize=256m",
            "-Xms256m",
            "-Xmx256m",
            "-Dspring.backgroundpreinitializer.ignore=true");

    private final String name;
    private final URI url;
    private final List<String> command = new ArrayList<>();
    private final Path log;
    private final Path pidFile;
    private volatile @Nullable Process process;
    private volatile CompletableFuture<?> exited = CompletableFuture.completedFuture(null);

    /** Prepares the process without starting it. {@code data} is the {@link Watchdog}'s directory. */
    Server(String name, URI url, Path jar, List<String> arguments, Path logs, Path data) {
        this.name = name;
        this.url = url;
        this.log = logs.resolve(name + ".log");
        this.pidFile = data.resolve(name + ".pid");
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-jar", jar.toString(), "--server.address=" + url.getHost()));
        command.addAll(arguments);
    }

    String name() {
        return name;
    }

    URI url() {
        return url;
    }

    /** Starts the process without waiting, because a coordinator is ready only once a majority runs. */
    void start() {
        try {
            Process started = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(log.toFile()))
                    .start();
            process = started;
            Files.writeString(pidFile, started.pid() + "\n");
            // Another program may get the same pid later.
            exited = started.onExit().thenRun(() -> pidFile.toFile().delete());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name + ": " + e.getMessage(), e);
        }
    }

    /** Waits until the readiness probe succeeds, and throws if the process exits or takes too long. */
    void awaitReady() {
        Process running = Objects.requireNonNull(process);
        URI probe = url.resolve("/actuator/health/readiness");
        try (JsonClient client = new JsonClient(Duration.ofSeconds(2))) {
            if (!Polling.waitFor(
                    START_SECONDS,
                    () -> !running.isAlive() || client.get(probe, Map.of()).status() == 200)) {
                throw new IllegalStateException(
                        "%s is not ready after %d s; see %s".formatted(name, START_SECONDS, log));
            }
        }
        if (!running.isAlive()) {
            throw new IllegalStateException("%s ended with code %d; see %s".formatted(name, running.exitValue(), log));
        }
    }

    /** Kills the process, like {@code kill -9}, and waits for it to exit. */
    void kill() {
        Objects.requireNonNull(process).destroyForcibly();
        exited.join();
    }

    /** Requests a graceful shutdown. The future completes when the process has exited, or after a timeout. */
    CompletableFuture<?> stop() {
        Process running = process;
        if (running != null) {
            running.destroy();
        }
        return exited.completeOnTimeout(null, STOP_SECONDS, TimeUnit.SECONDS);
    }
}
