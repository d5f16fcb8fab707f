package dev.concordat.verification.tenants;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs three tenants concurrently on two instances, with aborts and a kill, and audits the rows. */
@Tag("campaign")
class TenantsIT {

    private static final String TABLE =
            "create table %snote (id int, wanted varchar(40), tenant varchar(40), seen int)";
    private static final String ROWS = "select concat(id, ' ', wanted, ' ', tenant, ' ', seen) from %snote";
    private static final String SETTING = "current_setting('app.tenant')";
    private static final Pattern UNUSED = Pattern.compile(
            "-data-|spring-cloud|feign|netty|reactor|webflux|webclient|codec|aspect|security|artemis|grpc|eclipse"
                    + "|httpclient5|httpcore5|jetty|okhttp|flyway");
    private static final int CLIENTS = 12;
    private static final int ORDERS = 60;

    private final Path directory;

    @AutoClose
    private final ProcessReaper reaper;

    private final Http http = new Http(ServiceProcess.LIMIT);
    private final Map<String, String> settings = new HashMap<>();
    private final Map<Integer, Integer> statuses = new ConcurrentHashMap<>();

    TenantsIT() throws IOException {
        directory = Files.createTempDirectory("concordat-tenants-");
        reaper = ProcessReaper.start(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrapper", "hidden"})
    void rowLevelSecurity(String profile) throws IOException {
        Database database = secured(profile, SETTING);
        if (profile.equals("hidden")) {
            settings.put("concordat.participant.session-settings", "app.tenant");
        }
        run(profile, database, SETTING, SharedServers.shared()::prepared);
        auditSecured(database);
    }

    @Test
    void startNamesTheMissingDeclaration() throws IOException {
        JavaProcess service = start("hidden", secured("undeclared", SETTING), SETTING);

        service.awaitExit(ServiceProcess.LIMIT);

        assertThat(service.log()).content().contains("Set concordat.participant.session-settings=app.tenant");
    }

    @Test
    void rolePerTenant() throws IOException {
        Database database = secured("roles", "current_user");
        CurrentTenant.ALL.forEach(SharedServers.shared()::createRole);
        execute(database, "grant all on note to public");
        choose("SET ROLE %s", "RESET ROLE");
        run("hibernate", database, "current_user", SharedServers.shared()::prepared);
        auditSecured(database);
    }

    @Test
    void schemaPerTenant() throws IOException {
        Database database = SharedServers.shared().createDatabase("schemas");
        CurrentTenant.ALL.forEach(
                tenant -> execute(database, "create schema " + tenant, TABLE.formatted(tenant + ".")));
        choose("SET search_path TO %s", "RESET search_path");
        run("hibernate", database, "current_schema()", SharedServers.shared()::prepared);
        audit(CurrentTenant.ALL.stream().flatMap(tenant -> query(database, ROWS.formatted(tenant + ".")).stream()));
    }

    @Test
    void databasePerTenant() throws IOException {
        List<Database> databases = CurrentTenant.ALL.stream()
                .map(SharedServers.shared()::createDatabase)
                .toList();
        for (Database database : databases) {
            execute(database, TABLE.formatted(""));
            settings.put("tenants.url." + database.name(), database.url());
        }
        run("router", databases.getFirst(), "current_database()", SharedServers.shared()::prepared);
        audit(databases.stream().flatMap(database -> query(database, ROWS.formatted("")).stream()));
    }

    @Test
    @Tag("mysql")
    void mySqlDatabasePerTenant() throws IOException {
        MySqlServer server = MySqlServer.shared();
        Database database = server.createDatabase();
        CurrentTenant.ALL.forEach(tenant -> server.execute(
                "create database " + tenant,
                TABLE.formatted(tenant + "."),
                "grant all on " + tenant + ".* to " + database.user()));
        choose("USE %s", "USE " + database.name());
        run("hibernate", database, "database()", () -> query(database, "xa recover"));
        audit(CurrentTenant.ALL.stream().flatMap(tenant -> query(database, ROWS.formatted(tenant + ".")).stream()));
    }

    @Test
    @Tag("mysql")
    void mySqlVariable() throws IOException {
        Database database = MySqlServer.shared().createDatabase();
        execute(database, TABLE.formatted(""));
        choose("SET @tenant = '%s'", "SET @tenant = NULL");
        run("hibernate", database, "binary @tenant", () -> query(database, "xa recover"));
        audit(query(database, ROWS.formatted("")).stream());
    }

    private void choose(String chooseSql, String resetSql) {
        settings.put("tenants.choose", chooseSql);
        settings.put("tenants.reset", resetSql);
    }

    private static Database secured(String name, String tenant) {
        Database database = SharedServers.shared().createDatabase(name);
        execute(
                database,
                TABLE.formatted(""),
                "alter table note enable row level security, force row level security",
                "create policy own on note using (tenant = " + tenant + ")");
        return database;
    }

    private void run(String profile, Database database, String ofSession, Callable<List<String>> prepared)
            throws IOException {
        JavaProcess survivor = start(profile, database, ofSession);
        JavaProcess victim = start(profile, database, ofSession);
        List.of(survivor, victim).forEach(ServiceProcess::awaitReady);

        assertThat(order(survivor, victim, false)).containsOnly(200, 204);
        assertThat(order(survivor, victim, true)).anyMatch(status -> status >= 400);
        victim.start();
        ServiceProcess.awaitReady(victim);
        assertThat(order(survivor, victim, false)).containsOnly(200, 204);
        await().atMost(ServiceProcess.LIMIT).until(prepared, List::isEmpty);
    }

    /** Returns the statuses of one round of orders. */
    private List<Integer> order(JavaProcess survivor, JavaProcess victim, boolean kills) {
        int first = statuses.size();
        List<Future<Integer>> results = new ArrayList<>();
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            IntStream.range(first, first + ORDERS)
                    .forEach(id -> results.add(clients.submit(() -> {
                        if (kills && id == first + ORDERS / 2) {
                            victim.kill();
                        }
                        String path = "/orders?id=%d&abort=%b&instances=%s,%s"
                                .formatted(id, id % 5 == 0, survivor.url(), victim.url());
                        int status =
                                http.send("POST", survivor.url().resolve(path)).statusCode();
                        statuses.put(id, status);
                        return status;
                    })));
        }
        return results.stream().map(Future::resultNow).toList();
    }

    private void auditSecured(Database database) {
        execute(database, "alter table note disable row level security");
        audit(query(database, ROWS.formatted("")).stream());
    }

    /** A confirmed order has three notes, of which the last has seen the first. No other order has any. */
    private void audit(Stream<String> rows) {
        assertThat(rows)
                .containsExactlyInAnyOrderElementsOf(statuses.entrySet().stream()
                        .filter(order -> order.getValue() == 200)
                        .map(Map.Entry::getKey)
                        .flatMap(id -> IntStream.range(0, 3)
                                .mapToObj(call -> "%1$d %2$s %2$s %3$d"
                                        .formatted(id, CurrentTenant.ALL.get((id + call % 2) % 3), call / 2)))
                        .toList());
    }

    private JavaProcess start(String profile, Database database, String ofSession) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + Ports.free());
        String name = "tenants-" + database.name().replace('_', '-');
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(url.getPort()));
        settings.put("spring.application.name", name);
        settings.put("spring.profiles.active", profile);
        settings.put("spring.autoconfigure.exclude", "");
        settings.put("spring.datasource.url", database.url());
        settings.put("spring.datasource.username", database.user());
        settings.put("spring.datasource.password", database.password());
        // A commit does not wait long for a service or database that a test has stopped.
        settings.put("concordat.await-completion", "1s");
        settings.put(
                "concordat.coordinator.urls",
                SharedServers.shared().coordinator().toString());
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        settings.put("tenants.of-session", ofSession);
        List<Path> classPath = ServiceJar.classPath().stream()
                .filter(entry ->
                        !UNUSED.matcher(String.valueOf(entry.getFileName())).find())
                .toList();
        Path jar = ServiceJar.of(TenantApplication.class, classPath, Files.createTempDirectory(directory, "jar"));
        return ServiceProcess.start(name + "-" + url.getPort(), jar, List.of(), settings, url, reaper);
    }
}
