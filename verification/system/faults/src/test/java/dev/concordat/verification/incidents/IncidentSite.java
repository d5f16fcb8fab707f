package dev.concordat.verification.incidents;

import static dev.concordat.verification.incidents.ScriptServices.call;
import static dev.concordat.verification.incidents.ScriptServices.withItems;
import static dev.concordat.verification.site.ServiceProcess.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A coordinator, two order instances, two stock instances behind nginx on PostgreSQL, and a payment service on MariaDB. */
final class IncidentSite implements AutoCloseable {

    /** The rows below this one are left to the incidents. */
    private static final int FIRST_FREE_ROW = 10;

    private final Path data = Files.createTempDirectory("concordat-incidents-");
    private final ProcessReaper reaper = ProcessReaper.start(data);
    private final LocalPostgres postgres = LocalPostgres.start();
    private final LocalMySql mariaDb = LocalMySql.start();
    private final AtomicInteger transactions = new AtomicInteger();
    private final Map<String, String> settings;
    private final Database orderRows;
    private final List<Nginx> proxies = new ArrayList<>();

    final JavaProcess coordinator;
    final ScriptServices services;
    final Database stockRows;
    final Database paymentRows;
    final JavaProcess payment;
    final List<JavaProcess> orders;
    volatile List<JavaProcess> stocks = List.of();

    /** Where new transactions call the stock service. */
    volatile URI stockUrl;

    /** {@code slots} is PostgreSQL's {@code max_prepared_transactions}. */
    IncidentSite(int slots, Map<String, String> settings) throws IOException {
        this.settings = settings;
        SharedServers.execute(postgres.admin(), "alter system set max_prepared_transactions = " + slots);
        postgres.stop();
        postgres.restart();
        coordinator = startCoordinator();
        services = new ScriptServices(coordinator.url());
        orderRows = withItems(postgres.createDatabase("orders"));
        stockRows = withItems(postgres.createDatabase("stock"));
        paymentRows = withItems(mariaDb.grantLockViews(mariaDb.createDatabase("payment")));
        orders = List.of(services.start(orderRows, settings), services.start(orderRows, settings));
        payment = services.start(paymentRows, settings);
        replaceStocks(Map.of());
        repair();
    }

    private JavaProcess startCoordinator() {
        CoordinatorNode node = CoordinatorNode.single("coordinator-" + data.getFileName(), data.resolve("log"));
        return SharedServers.launcher().start(node, Path.of("target/site-logs", node.name() + ".log"), reaper);
    }

    void replaceStocks(Map<String, String> extra) {
        stocks.forEach(JavaProcess::stop);
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(extra);
        stocks = List.of(services.start(stockRows, all), services.start(stockRows, all));
    }

    /** Starts the processes that have ended, and puts both stock instances behind nginx. */
    void repair() {
        List<JavaProcess> all = Stream.of(orders, stocks, List.of(coordinator, payment))
                .flatMap(List::stream)
                .toList();
        all.stream().filter(process -> !process.isAlive()).forEach(JavaProcess::start);
        all.forEach(ServiceProcess::awaitReady);
        balance(stocks);
    }

    /** Sends the calls of new transactions only to these instances. */
    void balance(List<JavaProcess> instances) {
        proxies.add(Nginx.start(
                "127.0.0.1",
                instances.stream().map(JavaProcess::url).toList(),
                Path.of("target/site-logs/incidents-nginx.log")));
        stockUrl = proxies.getLast().url();
    }

    /** Writes an unused row in each service, with two calls to the stock service. The given steps follow the order's own write. */
    CompletableFuture<String> order(String method, String... further) {
        List<JavaProcess> running = orders.stream().filter(JavaProcess::isAlive).toList();
        return orderAt(running.get(ThreadLocalRandom.current().nextInt(running.size())), method, further);
    }

    CompletableFuture<String> orderAt(JavaProcess initiator, String method, String... further) {
        int row = FIRST_FREE_ROW + transactions.getAndIncrement() % (ScriptServices.ROWS - FIRST_FREE_ROW);
        List<String> steps = new ArrayList<>(List.of("write " + row));
        steps.addAll(List.of(further));
        steps.addAll(List.of(call(stockUrl, row), call(payment.url(), row), call(stockUrl, row)));
        return services.run(initiator, method, steps.toArray(String[]::new));
    }

    void assertAtomic() {
        String rows = " from item where id >= " + FIRST_FREE_ROW + " order by id";
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(SharedServers.query(stockRows, "select n" + rows))
                        .isEqualTo(SharedServers.query(orderRows, "select 2 * n" + rows))
                        .isEqualTo(SharedServers.query(paymentRows, "select 2 * n" + rows)));
    }

    @Override
    public void close() {
        services.close();
        reaper.close();
        proxies.forEach(Nginx::close);
        postgres.close();
        mariaDb.close();
    }
}
