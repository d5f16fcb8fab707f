package dev.concordat.verification.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Http;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.EnumMap;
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
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Makes purchases, and records each response for the audit. Thread-safe. */
final class Customers implements AutoCloseable {

    private static final int CONCURRENT = 8;
    private static final Duration BACK_OFF = Duration.ofMillis(200);

    private final HttpClient http = new Http(Shop.LIMIT).client();
    private final Map<Long, CompletableFuture<String>> responses = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();
    private final Map<Caller, AtomicLong> commits = new ConcurrentHashMap<>();
    private final ExecutorService plainThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final Shop shop;
    private final PlainPurchasing plain;
    private volatile CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    /** The process that begins and commits a purchase. */
    enum Caller {
        /** The order service, with its starter. */
        INITIATOR,
        /** The customer, with plain REST requests. */
        PLAIN
    }

    Customers(Shop shop) {
        this.shop = shop;
        this.plain = new PlainPurchasing(shop);
    }

    /** Sends purchases until one pauses at the point, and returns its id. Earlier ones have failed before it. */
    long beginAndPause(Caller caller, List<String> firstCalls, ShopService service, PausingProxy.Point point) {
        return beginUntil(
                service.proxy().pauseAt(point),
                service.role() + " pauses at " + point,
                () -> begin(caller, firstCalls, () -> {}));
    }

    /** Like {@link #beginAndPause}, for a plain caller that waits between the two parts until {@link #resume}. */
    long beginAndPausePlainCaller(List<String> firstCalls) {
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        CompletableFuture<Boolean> gate = resumed;
        return beginUntil(
                paused,
                "a plain caller pauses",
                () -> begin(Caller.PLAIN, firstCalls, () -> {
                    paused.complete(true);
                    gate.join();
                }));
    }

    /** Resumes every paused caller and connection. */
    void resume() {
        shop.resume();
        resumed.complete(true);
        resumed = new CompletableFuture<>();
    }

    /** Sends a purchase, and returns its id without waiting. Only a plain caller runs {@code betweenParts}. */
    private long begin(Caller caller, List<String> firstCalls, Runnable betweenParts) {
        Purchase purchase = new Purchase(ids.incrementAndGet(), firstCalls, shop.calleeUrls());
        CompletableFuture<String> response = switch (caller) {
            case INITIATOR -> sendToInitiator(purchase);
            case PLAIN -> CompletableFuture.supplyAsync(() -> plain.buy(purchase, betweenParts), plainThreads);
        };
        responses.put(purchase.id(), response.whenComplete((text, failure) -> {
            if (ShopController.COMMITTED.equals(text)) {
                commits(caller).incrementAndGet();
            }
        }));
        return purchase.id();
    }

    private CompletableFuture<String> sendToInitiator(Purchase purchase) {
        HttpRequest request = HttpRequest.newBuilder(
                        shop.service(Role.ORDER).holder().url().resolve("/purchases"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(purchase)))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body)
                .exceptionally(failure -> ShopController.UNKNOWN + failure);
    }

    private long beginUntil(CompletableFuture<Boolean> paused, String description, LongSupplier begin) {
        AtomicLong id = new AtomicLong(begin.getAsLong());
        await(description).atMost(Shop.LIMIT).until(() -> {
            CompletableFuture<String> response = future(id.get());
            if (response.isDone() && !response.join().equals(ShopController.COMMITTED) && !paused.isDone()) {
                id.set(begin.getAsLong());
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

    String buy(Caller caller) {
        return response(begin(caller, shop.calleeUrls(), () -> {}));
    }

    /** Returns the id of the purchase that has committed. */
    long buyUntilCommitted(Caller caller, List<String> firstCalls) {
        AtomicLong id = new AtomicLong();
        await().atMost(Shop.LIMIT).untilAsserted(() -> {
            id.set(begin(caller, firstCalls, () -> {}));
            assertThat(response(id.get())).as("%s", caller).isEqualTo(ShopController.COMMITTED);
        });
        return id.get();
    }

    /** Buys until each kind of caller has committed. */
    void buyUntilCommitted() {
        Stream.of(Caller.values()).forEach(caller -> buyUntilCommitted(caller, shop.calleeUrls()));
    }

    /** Runs the action while concurrent customers keep buying, half of them as plain callers. */
    void underLoad(Runnable action) {
        AtomicBoolean running = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                IntStream.range(0, CONCURRENT)
                        .forEach(customer -> threads.execute(
                                () -> buyWhile(customer % 2 == 0 ? Caller.INITIATOR : Caller.PLAIN, running)));
                action.run();
            } finally {
                running.set(false);
            }
        }
    }

    /** Waits until each kind of caller has that many further commits. It requires progress, but no rate. */
    void awaitCommits(int count) {
        Map<Caller, Long> targets = new EnumMap<>(Caller.class);
        Stream.of(Caller.values())
                .forEach(caller -> targets.put(caller, commits(caller).get() + count));
        targets.forEach((caller, target) -> {
            AtomicLong total = commits(caller);
            for (long seen = total.get(); seen < target; seen = total.get()) {
                long before = seen;
                await("a further commit of " + caller).atMost(Shop.LIMIT).until(() -> total.get() > before);
            }
        });
    }

    @Override
    public void close() {
        http.shutdownNow();
        plainThreads.shutdownNow();
    }

    private void buyWhile(Caller caller, AtomicBoolean running) {
        while (running.get()) {
            if (!buy(caller).equals(ShopController.COMMITTED)) {
                LockSupport.parkNanos(BACK_OFF.toNanos());
            }
        }
    }

    private AtomicLong commits(Caller caller) {
        return commits.computeIfAbsent(caller, first -> new AtomicLong());
    }

    private CompletableFuture<String> future(long id) {
        return Objects.requireNonNull(responses.get(id));
    }
}
