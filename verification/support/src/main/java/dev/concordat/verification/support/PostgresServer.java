package dev.concordat.verification.support;

import org.testcontainers.DockerClientFactory;

/**
 * A real PostgreSQL 17 server with two-phase commit enabled ({@code max_prepared_transactions}) and durable commits
 * ({@code fsync} and {@code synchronous_commit} on). It is a container if Docker is available, and a local process
 * otherwise. {@link InstalledPostgres} selects another version or build. Thread-safe.
 */
public interface PostgresServer extends AutoCloseable {

    /**
     * Returns this JVM's shared server, which starts on first use and stops with the JVM.
     *
     * @throws IllegalStateException if neither a container nor a local process can be started; the message gives the
     *     reason
     */
    static PostgresServer shared() {
        return Shared.SERVER;
    }

    /** Creates an empty database with a name that is never reused on this server. */
    Database createDatabase();

    /** Stops the server and deletes its data. Idempotent. */
    @Override
    void close();

    /** Starts the shared server on first use. */
    final class Shared {
        private static final PostgresServer SERVER = start();

        private Shared() {}

        private static PostgresServer start() {
            return InstalledPostgres.selected().isEmpty()
                            && DockerClientFactory.instance().isDockerAvailable()
                    ? ContainerPostgres.start()
                    : LocalPostgres.start();
        }
    }
}
