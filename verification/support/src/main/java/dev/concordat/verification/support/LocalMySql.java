package dev.concordat.verification.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A durable MariaDB or MySQL server in a child process, on the loopback address. It can be stopped or killed, and
 * restarted with the same data and port. When this JVM exits, for any reason, the server is killed and its data is
 * deleted. Annotate a test that starts one with {@link NeedsLocalMySql}.
 */
public final class LocalMySql implements MySqlServer {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final Path home;
    private final Path directory;
    private final int port;
    private final List<String> options;
    private final ProcessReaper reaper;
    private final AtomicInteger databases = new AtomicInteger();
    private @Nullable Process server;

    private LocalMySql(Path home, Path directory, int port, List<String> options) {
        this.home = home;
        this.directory = directory;
        this.port = port;
        this.options = options;
        this.reaper = ProcessReaper.start(directory);
    }

    /** Starts a new server on a free port, with further command-line options such as {@code --log-bin}. */
    public static LocalMySql start(String... options) {
        return start(Ports.free(), options);
    }

    /** Starts a new server on the given port. */
    public static LocalMySql start(int port, String... options) {
        try {
            return start(MySqlBinaries.home(), port, options);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack MariaDB", e);
        }
    }

    /** Returns the installation of the bundled MariaDB. */
    public static Path bundledHome() throws IOException {
        return MySqlBinaries.bundled();
    }

    /** Starts a new server of the installation in {@code home}, whichever one the other tests use. */
    public static LocalMySql start(Path home, int port, String... options) {
        try {
            LocalMySql created =
                    new LocalMySql(home, Files.createTempDirectory("concordat-mysql-"), port, List.of(options));
            created.initialize();
            created.restart();
            return created;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start MariaDB or MySQL", e);
        }
    }

    @Override
    public boolean isMariaDb() {
        return find("mariadbd").isPresent();
    }

    @Override
    public int port() {
        return port;
    }

    /** Returns the server's log file. */
    public Path log() {
        return directory.resolve("server.log");
    }

    @Override
    public Database admin() {
        return MySqlDatabases.admin(isMariaDb(), "127.0.0.1:" + port);
    }

    @Override
    public Database createDatabase() {
        return createDatabase("db" + databases.incrementAndGet());
    }

    /** Creates an empty database and a user of that name. */
    public Database createDatabase(String name) {
        return MySqlDatabases.create(this, name, "127.0.0.1:" + port);
    }

    /** Whether the server is running. */
    public synchronized boolean isAlive() {
        return server != null && server.isAlive();
    }

    /** Returns the server's process. */
    public synchronized ProcessHandle process() {
        if (server == null) {
            throw new IllegalStateException("the server is not running");
        }
        return server.toHandle();
    }

    /** Kills the server with SIGKILL and waits for it to exit. The data is kept. */
    public synchronized void crash() {
        process().destroyForcibly();
        awaitExit();
    }

    /** Shuts the server down: open sessions are terminated, and prepared transactions stay prepared. */
    public synchronized void stop() {
        process().destroy();
        awaitExit();
    }

    private void awaitExit() {
        if (server != null) {
            server.onExit().join();
            server = null;
        }
    }

    /** Restarts the stopped or killed server with the same data and port, and waits until it accepts connections. */
    public void restart() {
        restartWith();
    }

    /** As {@link #restart}, with further options for this run. */
    public synchronized void restartWith(String... extraOptions) {
        if (isAlive()) {
            throw new IllegalStateException("the server is running");
        }
        List<String> arguments = new ArrayList<>(List.of(
                "--port=" + port,
                "--bind-address=127.0.0.1",
                "--socket=" + directory.resolve("socket"),
                "--skip-name-resolve",
                "--max-connections=300",
                "--character-set-server=utf8mb4"));
        arguments.addAll(
                isMariaDb()
                        ? List.of("--loose-skip-ssl")
                        : List.of("--mysqlx=off", "--tls-version=", "--log-bin-trust-function-creators"));
        arguments.addAll(options);
        arguments.addAll(List.of(extraOptions));
        try {
            server = run(isMariaDb() ? "mariadbd" : "mysqld", arguments);
            awaitConnection(server);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the server", e);
        }
    }

    @Override
    public synchronized void close() {
        if (server != null) {
            crash();
        }
        reaper.close();
    }

    private void initialize() throws IOException {
        Process installer = isMariaDb()
                ? run(
                        "mariadb-install-db",
                        List.of("--auth-root-authentication-method=normal", "--skip-test-db", "--force"))
                : run("mysqld", List.of("--initialize-insecure", "--init-file=" + writeRootInitFile()));
        if (installer.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("the data directory was not initialized: " + Files.readString(log()));
        }
    }

    private Path writeRootInitFile() throws IOException {
        return Files.writeString(directory.resolve("root.sql"), """
                create user root@'127.0.0.1';
                grant all on *.* to root@'127.0.0.1' with grant option;
                """);
    }

    private Process run(String program, List<String> arguments) throws IOException {
        List<String> commandLine = new ArrayList<>(List.of(
                find(program)
                        .orElseThrow(() -> new IllegalStateException(program + " is not in " + home))
                        .toString(),
                "--no-defaults",
                "--basedir=" + home,
                "--datadir=" + directory.resolve("data"),
                "--tmpdir=" + directory,
                "--innodb-buffer-pool-size=64M",
                isMariaDb() ? "--innodb-log-file-size=16M" : "--innodb-redo-log-capacity=16M"));
        if (System.getProperty("user.name").equals("root")) {
            commandLine.add("--user=root");
        }
        commandLine.addAll(arguments);
        Process process = new ProcessBuilder(commandLine)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        reaper.register(process);
        return process;
    }

    private Optional<Path> find(String program) {
        return Stream.of("bin", "sbin", "scripts")
                .map(folder -> home.resolve(folder).resolve(program))
                .filter(Files::isRegularFile)
                .findFirst();
    }

    private void awaitConnection(Process process) throws IOException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        SQLException last = null;
        while (process.isAlive() && System.nanoTime() - deadline < 0) {
            try (Connection connection = admin().connect()) {
                if (connection.isValid(1)) {
                    return;
                }
            } catch (SQLException e) {
                last = e;
                pause(process);
            }
        }
        throw new IllegalStateException("the server did not start: " + Files.readString(log()), last);
    }

    private static void pause(Process process) {
        try {
            process.waitFor(50, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the server started", e);
        }
    }
}
