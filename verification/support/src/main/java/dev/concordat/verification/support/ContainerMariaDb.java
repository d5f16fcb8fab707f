package dev.concordat.verification.support;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** A MariaDB server in a Docker container. Testcontainers' reaper removes it when the JVM exits. */
final class ContainerMariaDb implements MySqlServer {

    private static final int PORT = 3306;

    private final GenericContainer<?> container = new GenericContainer<>("mariadb:11.4");
    private final AtomicInteger databases = new AtomicInteger();

    private ContainerMariaDb() {}

    static ContainerMariaDb start() {
        ContainerMariaDb server = new ContainerMariaDb();
        // The image first initializes the data with a temporary server, which logs port 0.
        server.container
                .withEnv("MARIADB_ALLOW_EMPTY_ROOT_PASSWORD", "1")
                .withCommand("--max-connections=300")
                .withExposedPorts(PORT)
                .waitingFor(Wait.forLogMessage(".*port: " + PORT + ".*", 1).withStartupTimeout(Duration.ofMinutes(2)))
                .start();
        return server;
    }

    @Override
    public boolean isMariaDb() {
        return true;
    }

    @Override
    public int port() {
        return container.getMappedPort(PORT);
    }

    @Override
    public Database admin() {
        return MySqlDatabases.admin(true, hostAndPort());
    }

    @Override
    public Database createDatabase() {
        return MySqlDatabases.create(this, "db" + databases.incrementAndGet(), hostAndPort());
    }

    private String hostAndPort() {
        return container.getHost() + ":" + port();
    }

    @Override
    public void close() {
        container.stop();
    }
}
