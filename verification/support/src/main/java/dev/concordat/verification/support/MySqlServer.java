package dev.concordat.verification.support;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.testcontainers.DockerClientFactory;

/**
 * A real MariaDB or MySQL server with durable commits. It is a MariaDB container if Docker is available, and a local
 * process otherwise; {@link MySqlBinaries} selects another build. Thread-safe.
 */
public interface MySqlServer extends AutoCloseable {

    /** Returns this JVM's shared server, which starts on first use and stops with the JVM. */
    static MySqlServer shared() {
        return Shared.SERVER;
    }

    /** Whether this is MariaDB rather than MySQL. */
    boolean isMariaDb();

    /** Returns the port, which stays the same across restarts. */
    int port();

    /** Returns the connection details of {@code root}, without a default database. */
    Database admin();

    /**
     * Creates an empty database with a name that is never reused on this server. Its user has all privileges on that
     * database, and on MySQL {@code XA_RECOVER_ADMIN}. The URL selects the server's own driver; see {@link MySqlDriver}.
     */
    Database createDatabase();

    /** Gives the database's user the privileges for deadlock detection, and returns the database. */
    default Database grantLockViews(Database database) {
        execute("grant process on *.* to " + database.user());
        if (!isMariaDb()) {
            execute("grant select on performance_schema.data_lock_waits to " + database.user());
        }
        return database;
    }

    /** Executes statements as {@code root}. */
    default void execute(String... statements) {
        try (Connection connection = admin().connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException("the server rejected one of: " + String.join("; ", statements), e);
        }
    }

    /** Stops the server and deletes its data. Idempotent. */
    @Override
    void close();

    /** Starts the shared server on first use. */
    final class Shared {
        private static final MySqlServer SERVER = MySqlBinaries.selected().isEmpty()
                        && DockerClientFactory.instance().isDockerAvailable()
                ? ContainerMariaDb.start()
                : LocalMySql.start();

        private Shared() {}
    }
}
