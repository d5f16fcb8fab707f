package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.support.CoordinatorLauncher;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A coordinator, the service {@code order} on a single server, and the service {@code stock} on a replicated database. */
final class FailoverSite implements AutoCloseable {

    private static final Pattern UNUSED = Pattern.compile(Shop.UNUSED + Shop.JPA);

    /** While the table {@code gate} has a row, an entry with the part "gated" delays the vote of the order service. */
    private static final String[] GATE = {
        "create table gate (closed boolean)",
        "create function pass_gate() returns trigger language plpgsql as"
                + " 'begin while exists (select from gate) loop perform pg_sleep(0.1); end loop; return null; end'",
        "create constraint trigger gate after insert on entry initially deferred for each row when (new.part = 'gated') execute function pass_gate()"
    };

    final ReplicatedDatabase replicated;
    final LocalPostgres orderServer = LocalPostgres.start();
    final Database orders = orderServer.createDatabase();
    final JavaProcess coordinator;
    final JavaProcess order;
    final JavaProcess stock;

    private final Path directory = Files.createTempDirectory("concordat-failover-site-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final String name;

    FailoverSite(String name, ReplicatedDatabase replicated) throws IOException {
        this.name = "failover-" + name;
        this.replicated = replicated;
        execute(orders, Entries.SCHEMA);
        execute(orders, GATE);
        execute(stockDatabase(), Entries.SCHEMA);
        coordinator = SharedServers.loneCoordinator(this.name + "-coordinator", directory, reaper);
        coordinator.start();
        Path jar = serviceJar(directory);
        order = start("order", jar, orders.url(), List.of());
        stock = start("stock", jar, replicated.url(), replicated.jvmOptions());
        List.of(coordinator, order, stock).forEach(JavaProcess::awaitReady);
    }

    static Path serviceJar(Path directory) {
        List<Path> classPath = ServiceJar.classPath().stream()
                .filter(entry ->
                        !UNUSED.matcher(String.valueOf(entry.getFileName())).find())
                .toList();
        return ServiceJar.of(FaultApplication.class, classPath, directory);
    }

    private JavaProcess start(String service, Path jar, String jdbcUrl, List<String> jvmOptions) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("spring.application.name", service);
        settings.put("spring.datasource.url", jdbcUrl);
        settings.put("concordat.coordinator.urls", coordinator.url().toString());
        // A commit does not wait long for a service or database that a test has stopped.
        settings.put("concordat.await-completion", "1s");
        // Patroni starts with asynchronous replication, which the audit must report.
        settings.put("concordat.participant.asynchronous-replicas", "allow");
        return startService(name + "-" + service, jar, jvmOptions, settings, reaper);
    }

    /** Starts a {@link FaultApplication} on a free port. {@code own} has at least its name, its database and its coordinator. */
    static JavaProcess startService(
            String name, Path jar, List<String> jvmOptions, Map<String, String> own, ProcessReaper reaper) {
        URI url = URI.create("http://127.0.0.1:" + Ports.free());
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(url.getPort()));
        settings.put("spring.main.sources", JdbcEntries.class.getName());
        settings.put("spring.autoconfigure.exclude", "");
        settings.put("spring.datasource.username", ReplicatedDatabase.USER);
        settings.put("spring.datasource.password", ReplicatedDatabase.PASSWORD);
        settings.put("spring.datasource.hikari.maximum-pool-size", "20");
        settings.put("spring.http.clients.read-timeout", "10s");
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        settings.put("concordat.participant.missing-transactional", "allow");
        settings.putAll(own);
        return ServiceProcess.start(name, jar, jvmOptions, settings, url, reaper);
    }

    Database stockDatabase() {
        return replicated.on(replicated.primary());
    }

    AuditCommand.Result audit() {
        return AuditCommand.of(CoordinatorLauncher.builtJar(), coordinator.url(), List.of(orders, stockDatabase()))
                .run(ReplicatedDatabase.USER, "--json");
    }

    /** Waits until no branch, session or place is left. */
    void awaitIdle() {
        Leftovers leftovers =
                new Leftovers(List.of(orderServer.admin(), replicated.admin(replicated.primary())), List.of());
        Http http = new Http(Shop.LIMIT);
        await().atMost(Shop.LIMIT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            assertThat(leftovers.find()).isEmpty();
            for (JavaProcess service : List.of(order, stock)) {
                assertThat(http.get(service.url().resolve("/conversations")).body())
                        .as(service.name())
                        .isEqualTo("0");
            }
            assertThat(http.get(coordinator.url().resolve("/actuator/prometheus"))
                            .body()
                            .lines()
                            .filter(line -> line.matches("concordat_(branches_hazard|transactions_unfinished)\\b.*")))
                    .hasSize(2)
                    .allMatch(line -> line.endsWith(" 0.0"));
        });
    }

    @Override
    public void close() {
        reaper.close();
        orderServer.close();
    }
}
