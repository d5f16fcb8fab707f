package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Sends {@link Purchases}, and audits their rows in PostgreSQL and MariaDB, their listeners and the cache. */
final class PurchaseWorkload implements Workload {

    private final Deployment deployment;
    private final Responses responses = new Responses();

    PurchaseWorkload(Deployment deployment) {
        this.deployment = deployment;
    }

    @Override
    public Map<String, Scheduler.Task> operations() {
        Scheduler.Task commit = () -> assertThat(purchase(false)).isEmpty();
        return Map.of(
                "purchase",
                commit,
                "concurrent purchase",
                commit,
                "cancelled purchase",
                () -> assertThat(purchase(true)).isEqualTo(Aborts.CANCELLED));
    }

    private String purchase(boolean cancel) throws IOException, InterruptedException {
        String order = UUID.randomUUID().toString();
        URI instance = deployment.anyOrderService();
        // Caches the value that the purchase must evict.
        assertThat(cachedLines(instance, order)).isZero();
        return responses.post(order, instance + "/purchase?order=" + order + "&cancel=" + cancel);
    }

    @Override
    public void audit() throws IOException, InterruptedException {
        List<Effect> stored =
                new ArrayList<>(Effect.query(deployment, "orders", "select order_id, 'line ' || line from purchase"));
        stored.addAll(Effect.query(
                deployment, Deployment.STOCK, "select order_id, concat('quantity ', quantity) from reservation"));
        assertThat(responses.violations(stored, List.of("line 1", "line 2", "quantity 2")))
                .as("purchases")
                .isEmpty();
        Set<String> committed = stored.stream().map(Effect::id).collect(Collectors.toSet());
        for (JavaProcess instance : deployment.publishers()) {
            auditListeners(instance, committed);
        }
        auditCache(deployment.orderServices().getFirst(), committed);
    }

    /**
     * Each event reaches the listener of its outcome at most once. An instance that keeps running must log each event that it
     * drops. That happens here because the coordinators forget a transaction as soon as it times out.
     */
    private void auditListeners(JavaProcess instance, Set<String> committed) throws IOException {
        Map<String, List<String>> events = OrderEvents.read(deployment.eventFile(instance.name()));
        List<String> undelivered = new ArrayList<>();
        events.forEach((order, steps) -> {
            if (steps.equals(List.of(OrderEvents.PUBLISHED))) {
                undelivered.add(order);
            } else {
                String outcome = committed.contains(order) ? OrderEvents.COMMITTED : OrderEvents.ROLLED_BACK;
                assertThat(steps)
                        .as("event of %s at %s", order, instance.name())
                        .containsExactlyInAnyOrder(OrderEvents.PUBLISHED, outcome);
            }
        });
        if (deployment.survivors().contains(instance)) {
            List<String> drops = Files.readAllLines(instance.log()).stream()
                    .filter(line -> line.contains("Dropped after-completion callbacks"))
                    .toList();
            assertThat(undelivered)
                    .as("undelivered events at " + instance.name())
                    .hasSizeLessThanOrEqualTo(drops.size());
            assertThat(events.values().stream().flatMap(List::stream))
                    .as("listener calls at " + instance.name())
                    .contains(OrderEvents.COMMITTED, OrderEvents.ROLLED_BACK);
        }
    }

    private void auditCache(JavaProcess instance, Set<String> committed) throws IOException, InterruptedException {
        for (String order :
                OrderEvents.read(deployment.eventFile(instance.name())).keySet()) {
            assertThat(cachedLines(instance.url(), order))
                    .as("cached lines of " + order)
                    .isEqualTo(committed.contains(order) ? 2 : 0);
        }
    }

    private static int cachedLines(URI instance, String order) throws IOException, InterruptedException {
        return Integer.parseInt(Requests.send("GET", instance + "/lines?order=" + order));
    }
}
