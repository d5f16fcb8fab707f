package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.site.Host;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a conversation whose commit waits for the only coordinator, which is down for longer than the leases last. */
@Tag("campaign")
class CoordinatorOutageIT {

    private static final Duration LEASE = Duration.ofSeconds(15);

    @Test
    void commitsAlthoughTheCalleesLeaseExpiredDuringTheOutage(@TempDir Path data) throws Exception {
        CounterDatabase shopCounter = CounterDatabase.create("outage_shop");
        CounterDatabase stockCounter = CounterDatabase.create("outage_stock");
        try (ProcessReaper leash = ProcessReaper.start(data);
                CounterServices services = new CounterServices()) {
            JavaProcess coordinator = SharedServers.loneCoordinator("outage", data, leash);
            coordinator.start();
            // The first renewal of the shop advances log time, and the commit comes before any renewal of the stock.
            JavaProcess shop = start(services, shopCounter, new Deployment(Host.SHOP, "/shop/"), coordinator, "100ms");
            JavaProcess stock = start(services, stockCounter, new Deployment(Host.STOCK, "/stock"), coordinator, "1h");
            coordinator.awaitReady();
            ServiceProcess.awaitReady(shop);
            ServiceProcess.awaitReady(stock);
            assertThat(services.call(shop, "/commit", stock).get()).isEqualTo(200);

            coordinator.kill();
            Instant expiry = Instant.now().plus(LEASE);
            Future<Integer> waiting = services.call(shop, "/commit", stock);
            await().atMost(LEASE.multipliedBy(2)).until(() -> Instant.now().isAfter(expiry));
            coordinator.start();

            assertThat(waiting.get()).isEqualTo(200);
            await().atMost(ServiceProcess.LIMIT).until(() -> shopCounter.value() == 2 && stockCounter.value() == 2);
        }
    }

    private static JavaProcess start(
            CounterServices services,
            CounterDatabase counter,
            Deployment deployment,
            JavaProcess coordinator,
            String leaseInterval) {
        Map<String, String> settings = deployment.settings();
        settings.put("concordat.coordinator.urls", coordinator.url().toString());
        settings.put("concordat.coordinator.decision-budget", "1m");
        settings.put("concordat.timeout", "2m");
        settings.put("concordat.participant.lease-ttl", LEASE.toString());
        settings.put("concordat.participant.lease-interval", leaseInterval);
        return services.start(counter, deployment.url(), settings);
    }
}
