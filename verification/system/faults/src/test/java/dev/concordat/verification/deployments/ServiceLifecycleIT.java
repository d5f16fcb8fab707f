package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.site.Host;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.JavaProcess;
import java.net.URI;
import java.sql.Connection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that phase two works from the first transaction of a process to its last, with or without a web server. */
@Tag("campaign")
class ServiceLifecycleIT {

    @AutoClose
    private final CounterServices services = new CounterServices();

    @Test
    void jobWithoutWebServerLosesNoUpdateAndLeavesNothingOpen() {
        CounterDatabase counter = CounterDatabase.create("job");
        Map<String, String> settings = Deployment.worker();
        settings.put(CounterApplication.IN_RUNNER, "3");

        JavaProcess job = services.start(counter, URI.create("none:job"), settings);
        job.awaitExit(ServiceProcess.LIMIT);

        assertThat(job.exitCode()).hasValue(0);
        assertCompleted(counter, 3);
    }

    @Test
    void transactionsDuringStartupLoseNoUpdate() {
        CounterDatabase counter = CounterDatabase.create("startup");
        Deployment deployment = new Deployment(Host.SHOP, "/shop/");
        Map<String, String> settings = deployment.settings();
        settings.put(CounterApplication.IN_POST_CONSTRUCT, "3");
        settings.put(CounterApplication.IN_RUNNER, "3");

        ServiceProcess.awaitReady(services.start(counter, deployment.url(), settings));

        assertCompleted(counter, 6);
    }

    @Test
    void sigtermDuringARequestLeavesNothingPreparedAtInitiatorOrCallee() throws Exception {
        CounterDatabase shopCounter = CounterDatabase.create("sigterm_shop");
        CounterDatabase stockCounter = CounterDatabase.create("sigterm_stock");
        JavaProcess shop = start(shopCounter, new Deployment(Host.SHOP, "/shop/"));
        JavaProcess stock = start(stockCounter, new Deployment(Host.STOCK, "/stock"));
        List<JavaProcess> both = List.of(shop, stock);
        both.forEach(ServiceProcess::awaitReady);

        Future<Integer> status;
        try (Connection lock = stockCounter.lock()) {
            status = services.call(shop, "/commit", stock);
            stockCounter.awaitBlockedIncrement();
            both.forEach(JavaProcess::terminate);
            await().atMost(ServiceProcess.LIMIT)
                    .until(() -> !ServiceProcess.isReady(shop) && !ServiceProcess.isReady(stock));
            lock.rollback();
        }

        assertThat(status.get()).isEqualTo(200);
        both.forEach(process -> process.awaitExit(ServiceProcess.LIMIT));
        assertCompleted(shopCounter, 1);
        assertCompleted(stockCounter, 1);
    }

    private JavaProcess start(CounterDatabase counter, Deployment deployment) {
        Map<String, String> settings = deployment.settings();
        // The test holds the lock for as long as the processes need to react to the signal.
        settings.put("concordat.participant.lock-timeout", "0");
        settings.put("concordat.timeout", "2m");
        settings.put("concordat.participant.drain", "20s");
        return services.start(counter, deployment.url(), settings);
    }

    private static void assertCompleted(CounterDatabase counter, int transactions) {
        assertThat(counter.prepared()).isEmpty();
        assertThat(counter.value()).isEqualTo(transactions);
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(
                                SharedServers.statuses(SharedServers.shared().coordinator(), counter.participant()))
                        .isEqualTo(Collections.nCopies(transactions, "committed")));
    }
}
