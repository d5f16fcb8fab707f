package dev.concordat.verification.site;

import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/**
 * The shared coordinator process and PostgreSQL server, which is a distribution's if one is installed. Both exit with
 * this JVM. Thread-safe.
 */
public final class SharedServers {

    private final LocalPostgres postgres = InstalledPostgres.preferredIn(LocalPostgres::start);
    private final Http http = new Http(ServiceProcess.LIMIT);
    private final JsonMapper json = new JsonMapper();
    private final JavaProcess coordinator;

    private SharedServers() {
        try {
            Path data = Files.createTempDirectory("concordat-site-");
            // Tests backdate ids, which only a log of that age can have forgotten.
            this.coordinator = loneCoordinator(
                    "coordinator",
                    data,
                    ProcessReaper.start(data),
                    "--concordat.restore.lost-until=2020-01-01T00:00:00Z");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        coordinator.start();
        // The tests open many pools.
        execute(postgres.admin(), "alter system set max_connections = 400");
        postgres.stop();
        postgres.restart();
        coordinator.awaitReady();
    }

    /** Returns this JVM's shared instance. */
    public static SharedServers shared() {
        return Shared.SITE;
    }

    /** Returns the launcher of this build's coordinator, which starts quickly and resolves the tests' host names. */
    public static CoordinatorLauncher launcher() {
        Path built = CoordinatorLauncher.builtJar();
        // Without -Pslow, the build starts one coordinator, which takes less time than a training run.
        UnpackedJar jar = Boolean.getBoolean("training.skip") ? UnpackedJar.unpacked(built) : UnpackedJar.of(built);
        return CoordinatorLauncher.small(jar).withOptions(Host.jvmOptions());
    }

    /** Returns a coordinator that is a cluster of one, not yet started. */
    public static JavaProcess loneCoordinator(String name, Path data, ProcessReaper leash, String... arguments) {
        CoordinatorNode node =
                CoordinatorNode.single(name, data.resolve("log")).withOwnUrl().with(arguments);
        return launcher().process(node, Path.of("target/site-logs", name + ".log"), leash);
    }

    /** Creates an empty database. */
    public Database createDatabase(String name) {
        return postgres.createDatabase(name);
    }

    /** Creates a role and grants it to the applications' role. Does nothing if the role exists. */
    public void createRole(String name) {
        if (query(postgres.admin(), "select rolname from pg_roles where rolname = '" + name + "'")
                .isEmpty()) {
            execute(postgres.admin(), "create role " + name, "grant " + name + " to concordat");
        }
    }

    /** Returns the coordinator's URL. */
    public URI coordinator() {
        return coordinator.url();
    }

    /** Returns the names of the prepared transactions in all databases of the server. */
    public List<String> prepared() {
        return query(postgres.admin(), "select gid from pg_prepared_xacts");
    }

    /** Returns the local transactions that are held open in all databases of the server. */
    public List<String> held() {
        return query(
                postgres.admin(),
                "select application_name from pg_stat_activity where application_name like 'held %'"
                        + " and state like 'idle in transaction%'");
    }

    /** Returns a transaction's status from the coordinator, or empty if the transaction is unknown. */
    public Optional<String> status(String transaction) {
        try {
            URI address = coordinator.url().resolve("/v1/transactions/" + transaction);
            HttpResponse<String> response = http.get(address);
            return response.statusCode() == 404
                    ? Optional.empty()
                    : Optional.of(json.readTree(response.body()).path("status").asString("none: " + response.body()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The statuses of the latest transactions in which the participant has a branch. */
    public static List<String> statuses(URI coordinator, String participant) throws IOException {
        try (InputStream body = coordinator
                .resolve("/v1/transactions?participant=" + participant)
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return JsonMapper.shared()
                    .readTree(body)
                    .path("items")
                    .valueStream()
                    .map(view -> view.path("status").asString())
                    .toList();
        }
    }

    /** Executes the statements in auto-commit mode. */
    public static void execute(Database database, String... statements) {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs a query and returns the first column of all rows. */
    public static List<String> query(Database database, String sql) {
        List<String> values = new ArrayList<>();
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                values.add(row.getString(1));
            }
            return values;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts the shared instance on first use. */
    private static final class Shared {
        private static final SharedServers SITE = new SharedServers();

        private Shared() {}
    }
}
