package dev.concordat.coordinator.process;

import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A client that commits transactions sequentially and follows the contract: after a broken connection, a 503 or a 504,
 * it sends the same body to the next node, for a limited time.
 */
final class UpgradeLoad {

    private static final Duration BUDGET = Duration.ofSeconds(30);
    private static final String BODY = "{\"await\":\"decision\",\"branches\":[{\"branch\":\"1\",\"participant\":\"p\","
            + "\"vote\":\"prepared\",\"callback\":\"" + ClosedPort.URL + "/none\"}]}";

    private final List<String> urls;
    private final Http http = new Http(Duration.ofSeconds(10));
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread = Thread.ofPlatform().name("load").unstarted(this::run);

    UpgradeLoad(List<String> urls) {
        this.urls = urls;
    }

    void start() {
        thread.start();
    }

    void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
        http.client().close();
    }

    /** Returns the transactions whose commit returned 200. */
    List<String> acknowledged() {
        return List.copyOf(acknowledged);
    }

    /** Returns all other results. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    private void run() {
        try {
            for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
                commit(identifier(), i);
                // Paces the load; this does not wait for a condition.
                Thread.sleep(20);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void commit(String id, int first) throws InterruptedException {
        long end = System.nanoTime() + BUDGET.toNanos();
        for (int i = first; System.nanoTime() < end; i++) {
            try {
                HttpResponse<String> response = http.sendJson(
                        "POST", URI.create(urls.get(i % urls.size()) + "/v1/transactions/" + id + "/commit"), BODY);
                if (response.statusCode() == 200) {
                    acknowledged.add(id);
                    return;
                }
                if (response.statusCode() != 503 && response.statusCode() != 504) {
                    failures.add(id + " " + response.statusCode() + " " + response.body());
                    return;
                }
            } catch (IOException unknown) {
                // The next node either knows the decision or makes it.
            }
            // Backs off between attempts, as a client does.
            Thread.sleep(50);
        }
        failures.add(id + " got no answer in " + BUDGET);
    }

    static String identifier() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random).value();
    }
}
