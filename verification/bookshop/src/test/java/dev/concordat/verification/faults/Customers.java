package dev.concordat.verification.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** Sends purchases to the initiator, and records each response for the audit. Thread-safe. */
final class Customers implements AutoCloseable {

    private static final int CONCURRENT = 8;
    private static final Duration BACK_OFF = Duration.ofMillis(200);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Long, CompletableFuture<String>> responses = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();
    private final Shop shop;

    Customers(Shop shop) {
        this.shop = shop;
    }

    /** Sends a purchase, and returns its id without waiting. */
    long begin(List<String> firstCalls) {
        Purchase purchase = new Purchase(ids.incrementAndGet(), firstCalls, shop.calleeUrls());
        HttpRequest request = HttpRequest.newBuilder(
                        shop.service(Role.ORDER).holder().url().resolve("/purchases"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(purchase)))
                .build();
        responses.put(
                purchase.id(),
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .thenApply(HttpResponse::body)
                        .exceptionally(failure -> ShopController.UNKNOWN + failure));
        return purchase.id();
    }

    /** Sends purchases until one pauses at the point, and returns its id. Earlier ones have failed before it. */
    long beginAndPause(List<String> firstCalls, ShopService service, PausingProxy.Point point) {
        CompletableFuture<Boolean> paused = service.proxy().pauseAt(point);
        AtomicLong id = new AtomicLong(begin(firstCalls));
        await(service.role() + " pauses at " + point).atMost(Shop.LIMIT).until(() -> {
            CompletableFuture<String> response = future(id.get());
            if (response.isDone() && !response.join().equals(ShopController.COMMITTED) && !paused.isDone()) {
                id.set(begin(firstCalls));
                return false;
            }
            return paused.isDone();
        });
        return id.get();
    }

    /** Waits for the response to a purchase. */
    String response(long id) {
        return future(id).orTimeout(Shop.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Returns the ids of all purchases so far. */
    Set<Long> purchases() {
        return new TreeSet<>(responses.keySet());
    }

    String buy() {
        return response(begin(shop.calleeUrls()));
    }

    void buyUntilCommitted() {
        await().atMost(Shop.LIMIT).untilAsserted(() -> assertThat(buy()).isEqualTo(ShopController.COMMITTED));
    }

    /** Runs the action while concurrent customers keep buying. */
    void underLoad(Runnable action) {
        AtomicBoolean running = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                IntStream.range(0, CONCURRENT).forEach(customer -> threads.execute(() -> buyWhile(running)));
                action.run();
            } finally {
                running.set(false);
            }
        }
    }

    /** Waits until that many further purchases are acknowledged. It requires progress, but no rate. */
    void awaitCommits(int count) {
        long target = commits() + count;
        for (long seen = commits(); seen < target; seen = commits()) {
            long before = seen;
            await("a further commit").atMost(Shop.LIMIT).until(() -> commits() > before);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    private void buyWhile(AtomicBoolean running) {
        while (running.get()) {
            if (!buy().equals(ShopController.COMMITTED)) {
                LockSupport.parkNanos(BACK_OFF.toNanos());
            }
        }
    }

    private long commits() {
        return responses.values().stream()
                .filter(response -> response.getNow("").equals(ShopController.COMMITTED))
                .count();
    }

    private CompletableFuture<String> future(long id) {
        return Objects.requireNonNull(responses.get(id));
    }
}
