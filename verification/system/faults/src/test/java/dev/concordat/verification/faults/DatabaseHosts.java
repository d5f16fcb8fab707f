package dev.concordat.verification.faults;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.host.CleanupGuard;
import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.stack.host.Network;
import dev.concordat.verification.stack.host.Shell;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Three hosts for database servers, in network namespaces. Their processes and files end with this JVM. */
final class DatabaseHosts implements AutoCloseable {

    private final CleanupGuard guard = new CleanupGuard();
    private final Path directory = Files.createTempDirectory(
            "concordat-failover-", PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final Network network =
            Network.of("fo" + ProcessHandle.current().pid() % 100_000, List.of("db1", "db2", "db3"), guard);

    DatabaseHosts() throws IOException {
        Files.createDirectories(Path.of("target/site-logs"));
        all().forEach(host -> guard.onExit(signalCommand(host, "KILL")));
    }

    List<Host> all() {
        return network.namespacedHosts();
    }

    /** Returns the host of the services. */
    Host client() {
        return network.hostMachine();
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Creates or replaces a file atomically. */
    Path write(String name, String content) {
        try {
            return Files.move(
                    Files.writeString(file(name + ".new"), content), file(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a server, whose output goes to {@code target/site-logs}. */
    void start(Host host, String name, List<String> command) {
        Path log = Path.of("target/site-logs/failover-" + name + "-" + host + ".log");
        try {
            reaper.register(new ProcessBuilder(Stream.concat(host.prefix().stream(), command.stream())
                            .toList())
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the host's processes. Its kernel resets their connections. */
    void kill(Host host) {
        await().until(() -> {
            Shell.run("sh", "-c", signalCommand(host, "KILL"));
            return Shell.run("ip", "netns", "pids", host.namespace()).isBlank();
        });
    }

    /** Stops the host's processes. Its kernel still accepts connections and data. */
    void freeze(Host host) {
        Shell.run("sh", "-c", signalCommand(host, "STOP"));
    }

    /** Drops all packets from and to the host. */
    void drop(Host host) {
        setPolicy(host, "DROP");
    }

    /** Leaves the host reachable and without processes. */
    void reset(Host host) {
        kill(host);
        setPolicy(host, "ACCEPT");
    }

    private static void setPolicy(Host host, String policy) {
        Shell.runWithInput(
                "*filter\n:INPUT " + policy + " [0:0]\n:OUTPUT " + policy + " [0:0]\nCOMMIT\n",
                Stream.concat(host.prefix().stream(), Stream.of("iptables-restore"))
                        .toList());
    }

    /** A process may have ended since it was listed. */
    private static String signalCommand(Host host, String signal) {
        return "ip netns pids " + host.namespace() + " | xargs -r kill -" + signal + " || true";
    }

    @Override
    public void close() {
        guard.close();
        reaper.close();
    }
}
