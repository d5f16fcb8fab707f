package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Compares the databases with the responses that customers received, and checks that no resource is still in use. */
record Audit(Shop shop, Customers customers) {

    /** InnoDB refreshes its list of transactions only if that has not been read for 100 ms. */
    private static final ConditionFactory EVENTUALLY = await().atMost(Shop.LIMIT)
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(500))
            .ignoreExceptionsInstanceOf(IOException.class);

    /**
     * Audits every purchase since the start, because a crash can also lose an old commit.
     *
     * @return the ids of the purchases that have committed
     */
    Set<Long> verify() {
        customers.purchases().forEach(customers::response);
        shop.services().forEach(Audit::awaitIdle);
        Set<Long> committed = verifyEntries();
        for (JavaProcess node : shop.coordinators()) {
            EVENTUALLY.untilAsserted(() -> assertThat(get(node, "/actuator/prometheus")
                            .lines()
                            .filter(line -> line.matches("concordat_(branches_hazard|transactions_unfinished)\\b.*")))
                    .hasSize(2)
                    .allMatch(line -> line.endsWith(" 0.0")));
        }
        return committed;
    }

    /** Waits until no transaction holds or awaits an admission place of the service. */
    static void awaitNoConversation(ShopService service) {
        awaitZero(service, "/conversations");
    }

    private static void awaitIdle(ShopService service) {
        awaitNoConversation(service);
        awaitZero(service, "/connections");
        Leftovers leftovers = new Leftovers(List.of(service.server().admin()), List.of());
        EVENTUALLY.untilAsserted(
                () -> assertThat(leftovers.find()).as("%s", service.role()).isEmpty());
    }

    private static void awaitZero(ShopService service, String path) {
        for (JavaProcess instance : service.instances()) {
            EVENTUALLY.untilAsserted(() ->
                    assertThat(get(instance, path)).as(instance.name() + path).isEqualTo("0"));
        }
    }

    private Set<Long> verifyEntries() {
        List<String> complete = shop.services().stream()
                .flatMap(service ->
                        Stream.of(Purchase.FIRST_PART, Purchase.SECOND_PART).map(part -> service.role() + " " + part))
                .toList();
        Map<Long, List<String>> entries = entriesByPurchase();
        List<String> violations = new ArrayList<>();
        for (long id : customers.purchases()) {
            String response = customers.response(id);
            List<String> found = entries.getOrDefault(id, List.of());
            boolean unknown = response.startsWith(ShopController.UNKNOWN);
            boolean correct = found.isEmpty()
                    ? unknown || response.startsWith(ShopController.ABORTED)
                    : found.equals(complete) && (unknown || response.equals(ShopController.COMMITTED));
            if (!correct) {
                violations.add("purchase %d has %s, and its response was '%s'".formatted(id, found, response));
            }
        }
        assertThat(violations)
                .as("violations among %d purchases", customers.purchases().size())
                .isEmpty();
        return entries.keySet();
    }

    private Map<Long, List<String>> entriesByPurchase() {
        Map<Long, List<String>> entries = new HashMap<>();
        for (ShopService service : shop.services()) {
            for (String row :
                    query(service.server().database(), "select concat(purchase, ' ', part) from entry order by part")) {
                String[] columns = row.split(" ", 2);
                entries.computeIfAbsent(Long.valueOf(columns[0]), id -> new ArrayList<>())
                        .add(service.role() + " " + columns[1]);
            }
        }
        return entries;
    }

    private static String get(JavaProcess process, String path) throws IOException {
        try (InputStream body = process.url().resolve(path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
