package dev.concordat.verification.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A child process that runs an executable jar with an HTTP port, using the current Java installation. It can be killed
 * and restarted with the same arguments. Its output is appended to a file. Not thread-safe.
 */
public final class JavaProcess {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Command command;
    private final Path log;
    private final ProcessReaper reaper;
    private final Http http = new Http(Duration.ofSeconds(2), Duration.ofSeconds(1));
    private volatile @Nullable Process process;

    /** Creates the handle without launching the process; see {@link #start}. */
    public JavaProcess(Command command, Path log, ProcessReaper reaper) {
        this.command = command;
        this.log = log;
        this.reaper = reaper;
    }

    /**
     * The command line of a process.
     *
     * @param name the display name
     * @param prefix wrapper programs that exec the command, such as {@code env}
     * @param jar the executable jar
     * @param options JVM options
     * @param arguments application arguments
     * @param url the base URL; readiness is checked at {@code /actuator/health/readiness}
     */
    public record Command(
            String name, List<String> prefix, Path jar, List<String> options, List<String> arguments, URI url) {

        public Command {
            prefix = List.copyOf(prefix);
            options = List.copyOf(options);
            arguments = List.copyOf(arguments);
        }
    }

    public String name() {
        return command.name();
    }

    /** Returns the base URL of the process. */
    public URI url() {
        return command.url();
    }

    /** Returns the file that receives the process's output. */
    public Path log() {
        return log;
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Returns the pid of the current or most recent process. */
    public long pid() {
        return requireStarted().pid();
    }

    /** Returns the exit code as a shell reports it, or empty if the process is running or was never started. */
    public OptionalInt exitCode() {
        Process last = process;
        return last == null || last.isAlive() ? OptionalInt.empty() : OptionalInt.of(last.exitValue());
    }

    /** Starts the process without waiting for readiness. */
    public void start() {
        if (isAlive()) {
            throw new IllegalStateException(name() + " is running");
        }
        List<String> commandLine = new ArrayList<>(command.prefix());
        commandLine.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        commandLine.addAll(command.options());
        commandLine.addAll(List.of("-jar", command.jar().toString()));
        commandLine.addAll(command.arguments());
        try {
            Files.createDirectories(log.toAbsolutePath().getParent());
            Process started = new ProcessBuilder(commandLine)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            reaper.register(started);
            process = started;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name(), e);
        }
    }

    /**
     * Waits until the readiness probe succeeds.
     *
     * @throws IllegalStateException if the process exits or is not ready in time; the message names the log
     */
    public void awaitReady() {
        Process running = requireStarted();
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            if (isReady()) {
                return;
            }
            if (waitForExit(running, Duration.ofMillis(100))) {
                throw new IllegalStateException(
                        "%s ended with code %d; see %s".formatted(name(), running.exitValue(), log));
            }
        }
        throw new IllegalStateException("%s is not ready after %s; see %s".formatted(name(), START_TIMEOUT, log));
    }

    /** Kills the process, like {@code kill -9}, and waits for it to exit. */
    public void kill() {
        Process running = requireStarted();
        running.destroyForcibly();
        waitForExit(running, STOP_TIMEOUT);
    }

    /** Requests a graceful shutdown without waiting for it. */
    public void terminate() {
        if (process != null) {
            process.destroy();
        }
    }

    /**
     * Waits for the process to exit after {@link #terminate}.
     *
     * @throws IllegalStateException if it is still running after the limit
     */
    public void awaitExit(Duration limit) {
        if (!waitForExit(requireStarted(), limit)) {
            throw new IllegalStateException("%s still runs after %s; see %s".formatted(name(), limit, log));
        }
    }

    /** Shuts the process down gracefully, and kills it if that takes too long. */
    public void stop() {
        Process running = requireStarted();
        running.destroy();
        if (!waitForExit(running, STOP_TIMEOUT)) {
            kill();
        }
    }

    /** Whether the readiness probe currently succeeds. */
    public boolean isReady() {
        try {
            return http.get(url().resolve("/actuator/health/readiness")).statusCode() == 200;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + name() + " started", e);
        }
    }

    private Process requireStarted() {
        if (process == null) {
            throw new IllegalStateException(name() + " was never started");
        }
        return process;
    }

    private static boolean waitForExit(Process process, Duration limit) {
        try {
            return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a process", e);
        }
    }
}
