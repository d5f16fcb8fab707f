package dev.concordat.verification.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.upgrade.OrderLoad.Order;
import dev.concordat.verification.upgrade.OrderLoad.Outcome;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a running system from the latest release to this version, under load: first three coordinators, one at a time, and
 * then two services that call each other, whose old and new instances run together for a while.
 */
@Tag("slow")
class ReleasedVersionsIT {

    private static final String UNFINISHED = """
            select gid from pg_prepared_xacts where database = current_database()
            union all select 'message ' || message_id from concordat_outbox
            union all select 'step of ' || transaction_id from concordat_tcc where state in ('trying', 'tried')
            """;

    private final Http http = new Http(ServiceProcess.LIMIT);
    private final Database shop = UpgradeLedgers.createDatabase("upgrade_shop");
    private final Database stock = UpgradeLedgers.createDatabase("upgrade_stock");

    @AutoClose
    private final Broker broker = new Broker();

    ReleasedVersionsIT() throws Exception {}

    @Test
    void rollingUpgradeUnderLoadLosesAndRepeatsNothing(@TempDir Path directory) throws Exception {
        Release release = Release.latest();
        try (UpgradingCluster cluster = new UpgradingCluster(release, directory.resolve("coordinators"));
                UpgradeLedgers ledgers =
                        new UpgradeLedgers(release, cluster.urls(), broker.url(), directory.resolve("services"));
                OrderLoad load = new OrderLoad()) {
            JavaProcess oldShop = ledgers.startReleased(shop);
            JavaProcess oldStock = ledgers.startReleased(stock);
            cluster.awaitReady();
            Stream.of(oldShop, oldStock).forEach(ServiceProcess::awaitReady);
            load.runBetween(List.of(oldShop), List.of(oldStock));
            load.awaitProgress();
            String committing = post(oldShop, "/sagas/committing?to=" + oldStock.url(), 200);
            String aborting = post(oldShop, "/sagas/aborting?to=" + oldStock.url(), 200);
            String oldKey = "/keyed-orders/old-key?to=" + oldStock.url();
            String oldResult = post(oldShop, oldKey, 200);
            post(oldShop, "/delayed-messages/delayed", 200);

            // A graceful shutdown leaves a snapshot, and a kill only the log.
            for (int node = 0; node < cluster.urls().size(); node++) {
                cluster.upgrade(node, node == 1 ? JavaProcess::kill : JavaProcess::stop);
                load.awaitProgress();
            }
            assertThat(broker.received()).doesNotContain("delayed");

            JavaProcess newShop = ledgers.startCurrent(shop);
            JavaProcess newStock = ledgers.startCurrent(stock);
            Stream.of(newShop, newStock).forEach(ServiceProcess::awaitReady);
            load.runBetween(List.of(oldShop, newShop), List.of(oldStock, newStock));
            load.awaitProgress();
            String newKey = "/keyed-orders/new-key?to=" + newStock.url();
            assertThat(post(newShop, newKey, 200)).isEqualTo(post(oldShop, newKey, 200));
            post(
                    oldShop,
                    "/sagas/returning/" + post(newShop, "/sagas/returning?to=" + oldStock.url(), 200) + "?fail=false",
                    200);
            commitAsPlainCaller(cluster.urls().getFirst(), oldShop, newShop, newStock, oldStock);

            load.runBetween(List.of(newShop), List.of(newStock));
            Stream.of(oldShop, oldStock).forEach(JavaProcess::stop);
            assertThat(post(newShop, oldKey, 200)).isEqualTo(oldResult);
            post(newShop, "/sagas/committing/" + committing + "?fail=false", 200);
            post(newShop, "/sagas/aborting/" + aborting + "?fail=true", 409);
            load.awaitProgress();

            audit(load.stop());
        }
    }

    /** The second instance of each service forwards its call to the first, which is of the other version. */
    private static void commitAsPlainCaller(URI coordinator, JavaProcess... instances) {
        PlainCaller caller = PlainCaller.begin(coordinator);
        List<PlainCaller.Response> responses = new ArrayList<>();
        Stream.of(instances).forEach(instance -> responses.add(caller.call(instance.url() + "/entries/plain")));
        responses.add(caller.commit(instances.length));

        assertThat(responses)
                .allSatisfy(response ->
                        assertThat(response.status()).as(response.body()).isEqualTo(200));
    }

    private void audit(List<Order> orders) throws JMSException {
        System.out.println(
                "Orders: " + orders.stream().collect(Collectors.groupingBy(Order::outcome, Collectors.counting())));
        await().atMost(ServiceProcess.LIMIT)
                .untilAsserted(() -> assertThat(List.of(shop, stock))
                        .flatMap(database -> SharedServers.query(database, UNFINISHED))
                        .isEmpty());
        List<String> shopEntries = SharedServers.query(shop, "select name from entry");
        List<String> stockEntries = SharedServers.query(stock, "select name from entry");

        List<String> inShop = new ArrayList<>(List.of("old-key", "new-key", "plain", "plain"));
        List<String> inStock = new ArrayList<>(inShop);
        List<String> messages = new ArrayList<>(List.of("old-key", "new-key", "delayed"));
        for (String saga : List.of("committing", "returning", "aborting")) {
            String end = saga.equals("aborting") ? " cancelled" : " confirmed";
            Collections.addAll(inShop, saga + " tried", saga + end, saga + " again tried", saga + " again" + end);
            Collections.addAll(inStock, saga + " tried", saga + end);
        }
        for (Order order : orders) {
            if (order.outcome() == Outcome.COMMITTED
                    || (order.outcome() == Outcome.UNKNOWN && shopEntries.contains(order.name()))) {
                Stream.of(
                                order.route().initiator(),
                                order.route().first(),
                                order.route().second())
                        .forEach(instance ->
                                (instance.name().startsWith(shop.name()) ? inShop : inStock).add(order.name()));
                messages.add(order.name());
            }
        }
        assertThat(shopEntries).containsExactlyInAnyOrderElementsOf(inShop);
        assertThat(stockEntries).containsExactlyInAnyOrderElementsOf(inStock);
        await().atMost(ServiceProcess.LIMIT)
                .untilAsserted(() -> assertThat(broker.received()).containsAll(messages));
        assertThat(broker.received()).containsExactlyInAnyOrderElementsOf(messages);
    }

    private String post(JavaProcess instance, String path, int status) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send("POST", instance.url().resolve(path));
        assertThat(response.statusCode())
                .as("%s at %s; see %s", path, instance.name(), instance.log())
                .isEqualTo(status);
        return response.body();
    }
}
