package dev.concordat.verification.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A durable PostgreSQL server in a child process, by default on the loopback address. It can be stopped or killed, and
 * restarted with the same data and port. When this JVM exits, for any reason, the server is killed and its data is
 * deleted. Works as root if user namespaces are available.
 */
public final class LocalPostgres implements PostgresServer {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final Path home;
    private final Path directory;
    private final ProcessReaper reaper;
    private final PostgresSite site;
    private final AtomicInteger databases = new AtomicInteger();
    private @Nullable Process postmaster;

    private LocalPostgres(Path home, Path directory, PostgresSite site) {
        this.home = home;
        this.directory = directory;
        this.site = site;
        this.reaper = ProcessReaper.start(directory);
    }

    /** Starts a new server on a free port, with its data in the temporary directory. */
    public static LocalPostgres start() {
        return start(Ports.free());
    }

    /** Starts a new server on the given port. */
    public static LocalPostgres start(int port) {
        return start(PostgresSite.local(port));
    }

    /** Starts a new server at the given site. */
    public static LocalPostgres start(PostgresSite site) {
        try {
            Path directory = site.directory() == null
                    ? Files.createTempDirectory("concordat-pg-")
                    : Files.createDirectories(site.directory());
            LocalPostgres server = new LocalPostgres(PostgresBinaries.unpacked(), directory, site);
            server.initialize();
            server.restart();
            DatabaseFactory.createRole(server.admin());
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start PostgreSQL", e);
        }
    }

    /** Starts a physical copy on a free port, as from a disk snapshot. This server is stopped during the copy. */
    public LocalPostgres startClone() {
        return startCopy(false);
    }

    /** Starts a hot standby that streams from this server, asynchronously unless {@code synchronous_standby_names} is set. */
    public LocalPostgres startStandby() {
        return startCopy(true);
    }

    private synchronized LocalPostgres startCopy(boolean standby) {
        try {
            LocalPostgres copy = new LocalPostgres(
                    home, Files.createTempDirectory("concordat-pg-"), PostgresSite.local(Ports.free()));
            stop();
            try (Stream<Path> files = Files.walk(data())) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.data().resolve(data().relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
            restart();
            String settings = "port = %d\n".formatted(copy.port());
            if (standby) {
                settings += """
                        primary_conninfo = 'host=%s port=%d user=postgres'
                        wal_retrieve_retry_interval = 100ms
                        """.formatted(site.address(), port());
                Files.createFile(copy.data().resolve("standby.signal"));
            }
            Files.writeString(copy.data().resolve("postgresql.auto.conf"), settings, StandardOpenOption.APPEND);
            copy.restart();
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy PostgreSQL", e);
        }
    }

    /** Promotes this standby, and waits until it is a primary. */
    public void promote() {
        try (Connection connection = admin().connect();
                Statement statement = connection.createStatement();
                ResultSet promoted = statement.executeQuery("select pg_promote()")) {
            if (!promoted.next() || !promoted.getBoolean(1)) {
                throw new IllegalStateException("PostgreSQL was not promoted; see " + log());
            }
        } catch (SQLException e) {
            throw new IllegalStateException("cannot promote PostgreSQL", e);
        }
    }

    /** Returns the same database and role on this server, which is a copy of the server that has {@code original}. */
    public Database copyOf(Database original) {
        return new Database(
                original.name(),
                "jdbc:postgresql://" + site.hostAndPort() + "/" + original.name(),
                original.user(),
                original.password());
    }

    /** Returns the port, which stays the same across restarts. */
    public int port() {
        return site.port();
    }

    /** Returns the directory of the programs. The bundled binaries have no clients such as {@code psql}. */
    public Path binaries() {
        return home.resolve("bin");
    }

    /** Returns the server's log file. */
    public Path log() {
        return site.log() == null ? directory.resolve("postgres.log") : site.log();
    }

    /** Returns the superuser's connection details for the database {@code postgres}. */
    public Database admin() {
        return new Database("postgres", "jdbc:postgresql://" + site.hostAndPort() + "/postgres", "postgres", "");
    }

    @Override
    public Database createDatabase() {
        return createDatabase("db" + databases.incrementAndGet());
    }

    /** Creates an empty database of that name. */
    public Database createDatabase(String name) {
        return DatabaseFactory.create(admin(), name, site.hostAndPort());
    }

    /** Kills the postmaster and all its children with SIGKILL and waits for them to exit. The data is kept. */
    public synchronized void crash() {
        // SIGSTOP first: a child forked between the listing and the kill would survive and prevent a restart.
        processes().forEach(handle -> signal(handle.pid(), "STOP"));
        List<ProcessHandle> all = processes();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(handle -> handle.onExit().join());
        postmaster = null;
    }

    /** Whether the postmaster is running. */
    public synchronized boolean isAlive() {
        return postmaster != null && postmaster.isAlive();
    }

    /** Returns the postmaster and its current children. */
    public synchronized List<ProcessHandle> processes() {
        Process running = running();
        try (Stream<ProcessHandle> children = running.descendants()) {
            return Stream.concat(Stream.of(running.toHandle()), children).toList();
        }
    }

    /** Performs a fast shutdown: open sessions are terminated, and prepared transactions stay prepared. */
    public synchronized void stop() {
        Process running = running();
        signal(running.pid(), "INT");
        await(running);
        postmaster = null;
    }

    /** Restarts the stopped or killed server with the same data and port, and waits until it accepts connections. */
    public synchronized void restart() {
        if (postmaster != null && postmaster.isAlive()) {
            throw new IllegalStateException("PostgreSQL is running");
        }
        try {
            Process process = command("bin/postgres", "-D", data().toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
            reaper.register(process);
            postmaster = process;
            awaitConnection(process);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start PostgreSQL", e);
        }
    }

    @Override
    public synchronized void close() {
        if (postmaster != null) {
            stop();
        }
        reaper.close();
    }

    private void initialize() throws IOException {
        Process initdb = command(
                        "bin/initdb",
                        "-D",
                        data().toString(),
                        "-U",
                        "postgres",
                        "-A",
                        "trust",
                        "-E",
                        "UTF8",
                        "--locale=C",
                        "--no-sync",
                        "--no-instructions")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        reaper.register(initdb);
        if (await(initdb) != 0) {
            throw new IllegalStateException("initdb failed: " + Files.readString(log()));
        }
        // syncfs is faster, but PostgreSQL has it only on Linux.
        String syncMethod = System.getProperty("os.name").equals("Linux") ? "syncfs" : "fsync";
        Files.writeString(
                data().resolve("postgresql.auto.conf"), """
                port = %d
                listen_addresses = '%s'
                unix_socket_directories = ''
                max_connections = 200
                max_prepared_transactions = 200
                shared_buffers = 64MB
                fsync = on
                synchronous_commit = on
                recovery_init_sync_method = %s
                """.formatted(site.port(), site.address(), syncMethod));
        if (site.clients() != null) {
            Files.writeString(
                    data().resolve("pg_hba.conf"),
                    "host all all %s trust\n".formatted(site.clients()),
                    StandardOpenOption.APPEND);
        }
    }

    private void awaitConnection(Process process) throws IOException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (process.isAlive() && System.nanoTime() < deadline) {
            try (Connection connection = admin().connect()) {
                if (connection.isValid(1)) {
                    return;
                }
            } catch (SQLException e) {
                pause(process);
            }
        }
        throw new IllegalStateException("PostgreSQL did not start: " + Files.readString(log()));
    }

    private static void pause(Process process) {
        try {
            process.waitFor(50, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while PostgreSQL started", e);
        }
    }

    /** PostgreSQL refuses to run as root. In a user namespace without a mapping, it runs as the user {@code nobody}. */
    private ProcessBuilder command(String binary, String... arguments) {
        List<String> commandLine = new ArrayList<>(site.prefix());
        if (System.getProperty("user.name").equals("root")) {
            commandLine.addAll(List.of("unshare", "-U"));
        }
        commandLine.add(home.resolve(binary).toString());
        commandLine.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(commandLine);
        builder.environment().put("LC_ALL", "C");
        return builder;
    }

    private Path data() {
        return directory.resolve("data");
    }

    private Process running() {
        if (postmaster == null) {
            throw new IllegalStateException("PostgreSQL is not running");
        }
        return postmaster;
    }

    private static void signal(long pid, String name) {
        try {
            await(new ProcessBuilder("kill", "-" + name, Long.toString(pid)).start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int await(Process process) {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while PostgreSQL ran", e);
        }
    }
}
