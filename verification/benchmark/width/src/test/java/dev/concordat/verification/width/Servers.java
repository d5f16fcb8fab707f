package dev.concordat.verification.width;

import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** A database server, and a coordinator. With PostgreSQL, the coordinator has a history. */
final class Servers implements AutoCloseable {

    /** The directory for results and logs. */
    static final Path TARGET = Path.of("target", "benchmark");

    private final Engine engine;
    private final Path directory = Files.createTempDirectory("concordat-width-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final Server server;
    private final Optional<Database> history;
    private final JavaProcess coordinator;

    enum Engine {
        POSTGRESQL,
        MYSQL
    }

    private record Server(int port, Supplier<Database> databases, Runnable stop) {}

    /** Starts the servers, without waiting for the coordinator. */
    Servers(Engine engine) throws IOException {
        this.engine = engine;
        this.server = switch (engine) {
            case POSTGRESQL -> startPostgres();
            case MYSQL -> startMySql();
        };
        this.history = engine == Engine.POSTGRESQL ? Optional.of(createDatabase()) : Optional.empty();
        CoordinatorNode plain = CoordinatorNode.single("coordinator", directory.resolve("data"));
        CoordinatorNode node = history.map(database -> plain.with(
                        "--concordat.history.url=" + database.url(),
                        "--concordat.history.username=" + database.user(),
                        "--concordat.history.password=" + database.password()))
                .orElse(plain);
        // Its CPU time is not measured, so it leaves the optimizing compiler's core to the services.
        this.coordinator = start(CoordinatorLauncher.small(CoordinatorLauncher.builtJar())
                .command(node.name(), node.arguments(), node.url()));
    }

    private static Server startPostgres() {
        LocalPostgres postgres = InstalledPostgres.preferredIn(LocalPostgres::start);
        return new Server(postgres.port(), postgres::createDatabase, postgres::close);
    }

    private static Server startMySql() {
        String home = Objects.requireNonNull(
                System.getenv("MYSQL_SERVER_HOME"), "MySQL needs a server: export MYSQL_SERVER_HOME=$(.ci/mysql 8.4)");
        LocalMySql mySql = LocalMySql.start(Path.of(home), Ports.free());
        return new Server(mySql.port(), mySql::createDatabase, mySql::close);
    }

    /** Starts a process that ends with these servers. */
    JavaProcess start(JavaProcess.Command command) throws IOException {
        Path log = TARGET.resolve(engine + "-" + command.name() + ".log");
        Files.deleteIfExists(log);
        JavaProcess process = new JavaProcess(command, log, reaper);
        process.start();
        return process;
    }

    void awaitReady() {
        coordinator.awaitReady();
    }

    Database createDatabase() {
        return server.databases().get();
    }

    InetSocketAddress databaseAddress() {
        return TcpRelay.loopback(server.port());
    }

    Optional<Database> history() {
        return history;
    }

    URI coordinator() {
        return coordinator.url();
    }

    Path directory() {
        return directory;
    }

    @Override
    public void close() {
        reaper.close();
        server.stop().run();
    }
}
