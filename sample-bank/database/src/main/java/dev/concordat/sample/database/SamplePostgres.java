package dev.concordat.sample.database;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * A durable PostgreSQL server with two-phase commit enabled. It needs neither Docker nor an installation, and works as
 * root if user namespaces are available.
 */
public final class SamplePostgres implements AutoCloseable {

    /** The user and also the password in the services' {@code application.yaml}. */
    public static final String LOGIN = "concordat";

    private final EmbeddedPostgres server;

    private SamplePostgres(EmbeddedPostgres.Builder builder, Path log) {
        // One directory per user, because another user could not update the unpacked programs.
        Path programs = Path.of(
                System.getProperty("java.io.tmpdir"), "concordat-sample-postgres-" + System.getProperty("user.name"));
        try {
            server = builder.setServerConfig("max_prepared_transactions", "200")
                    .setServerConfig("fsync", "on")
                    .setServerConfig("synchronous_commit", "on")
                    .setServerConfig("listen_addresses", "127.0.0.1")
                    .setServerConfig("unix_socket_directories", "")
                    .setLocaleConfig("locale", "C")
                    .setOverrideWorkingDirectory(programs.toFile())
                    .setOutputRedirector(Redirect.appendTo(log.toFile()))
                    .setPGStartupWait(Duration.ofMinutes(2))
                    .start();
        } catch (IOException | IllegalStateException e) {
            throw new IllegalStateException("PostgreSQL did not start (" + e.getMessage() + "); see " + log, e);
        }
        execute("create role %1$s login password '%1$s'".formatted(LOGIN));
    }

    /** Starts a server that the caller closes. With port 0, it takes any free port. */
    public static SamplePostgres start(int port, Path data, Path log) {
        return new SamplePostgres(
                EmbeddedPostgres.builder().setPort(port).setDataDirectory(data).setRegisterShutdownHook(false), log);
    }

    /** Returns the server for this JVM's tests, which starts on first use and stops with the JVM. */
    public static SamplePostgres shared() {
        return Shared.SERVER;
    }

    public int port() {
        return server.getPort();
    }

    /** Creates an empty database that {@link #LOGIN} owns, and returns its JDBC URL. */
    public String createDatabase(String name) {
        execute("create database " + name + " owner " + LOGIN);
        return "jdbc:postgresql://127.0.0.1:" + port() + "/" + name;
    }

    /** Stops the server and deletes its data. */
    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void execute(String sql) {
        try (Connection admin = server.getPostgresDatabase().getConnection();
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException("PostgreSQL rejected \"" + sql + "\": " + e.getMessage(), e);
        }
    }

    private static final class Shared {
        static final SamplePostgres SERVER =
                new SamplePostgres(EmbeddedPostgres.builder(), Path.of("target/postgres.log"));
    }
}
