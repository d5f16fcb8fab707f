package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends global transactions that either service begins, and local ones to the stock service as a control. Their rate does not
 * depend on the responses. Thread-safe.
 */
final class FailoverLoad implements AutoCloseable {

    /** The number of branches that {@link #holdPrepared} leaves prepared. */
    static final int PREPARED = 2;

    /** As many as the threads of phase two, which their votes can occupy. */
    private static final int OPEN = 8;

    private static final long INTERVAL_MILLIS = 700;
    private static final int SUCCESSES = 10;
    private static final AtomicLong IDS = new AtomicLong();

    private final FailoverSite site;
    private final Http http = new Http(Duration.ofSeconds(45));
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** The kind of a request, with the entries that its commit leaves in each database. */
    enum Kind {
        CONTROL(0, 1),
        FROM_ORDER(2, 1),
        FROM_STOCK(1, 2),
        HELD(1, 1);

        final int orderEntries;
        final int stockEntries;

        Kind(int orderEntries, int stockEntries) {
            this.orderEntries = orderEntries;
            this.stockEntries = stockEntries;
        }
    }

    private record Response(String text, long nanos) {

        Response(String text) {
            this(text, System.nanoTime());
        }

        boolean committed() {
            return text.equals(ShopController.COMMITTED);
        }
    }

    private record Request(long id, Kind kind, long nanos, CompletableFuture<Response> response) {}

    FailoverLoad(FailoverSite site) {
        this.site = site;
        var unused = timer.scheduleAtFixedRate(this::send, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void send() {
        long id = IDS.incrementAndGet();
        record(
                id,
                Kind.CONTROL,
                http.sendAsync("PUT", site.stock.url().resolve("/local/" + id)).thenApply(HttpResponse::body));
        buy(Kind.FROM_ORDER, site.order, site.stock);
        buy(Kind.FROM_STOCK, site.stock, site.order);
    }

    private void buy(Kind kind, JavaProcess initiator, JavaProcess callee) {
        Purchase purchase =
                new Purchase(IDS.incrementAndGet(), List.of(callee.url().toString()), List.of());
        record(
                purchase.id(),
                kind,
                http.sendJsonAsync(
                                "POST",
                                initiator.url().resolve("/purchases"),
                                JsonMapper.shared().writeValueAsString(purchase))
                        .thenApply(HttpResponse::body));
    }

    private static String entry(JavaProcess service, long id, String part) {
        return service.url() + "/entries/" + id + "/" + part;
    }

    private void record(long id, Kind kind, CompletableFuture<String> text) {
        requests.add(new Request(
                id,
                kind,
                System.nanoTime(),
                text.exceptionally(failure -> ShopController.UNKNOWN + failure).thenApply(Response::new)));
    }

    /** Leaves branches open in the replicated database, and returns what requests their commit. */
    Runnable holdOpen() {
        List<Runnable> commits =
                IntStream.range(0, OPEN).mapToObj(n -> begin("open")).toList();
        return () -> commits.forEach(Runnable::run);
    }

    /** Leaves branches prepared in the replicated database, and returns what makes the coordinator commit them. */
    Runnable holdPrepared() {
        execute(site.orders, "insert into gate values (true)");
        IntStream.range(0, PREPARED).forEach(n -> begin("gated").run());
        Host primary = site.replicated.primary();
        await().atMost(Shop.LIMIT)
                .during(Duration.ofMillis(500))
                .until(() -> site.replicated.prepared(primary).size() >= PREPARED);
        int before = gatedEntries();
        return () -> {
            execute(site.orders, "delete from gate");
            await("the gated transactions commit").atMost(Shop.LIMIT).until(() -> gatedEntries() == before + PREPARED);
        };
    }

    private int gatedEntries() {
        return query(site.orders, "select id from entry where part = 'gated'").size();
    }

    /** Writes in both services as a plain REST caller, and returns what requests the commit. */
    private Runnable begin(String part) {
        long id = IDS.incrementAndGet();
        PlainCaller caller = PlainCaller.begin(site.coordinator.url(), "{\"timeout\": \"PT60S\"}", Shop.LIMIT);
        for (JavaProcess service : List.of(site.order, site.stock)) {
            assertThat(caller.put(entry(service, id, part)).status()).isEqualTo(200);
        }
        return () -> record(
                id,
                Kind.HELD,
                CompletableFuture.supplyAsync(
                        () -> PlainPurchasing.describe(
                                caller.decide("commit", "{\"calls\": 2, \"await\": \"decision\"}")),
                        Thread::startVirtualThread));
    }

    /**
     * Waits until consecutive requests of this kind commit.
     *
     * @return the time from {@code since} to the first of their responses
     */
    Duration awaitCommits(Kind kind, long since) {
        return await(kind + " commits")
                .atMost(Shop.LIMIT)
                .until(() -> resumedAfter(kind, since), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Duration> resumedAfter(Kind kind, long since) {
        List<Response> run = new ArrayList<>();
        for (Request request : requests) {
            if (request.kind() != kind || request.nanos() < since) {
                continue;
            }
            if (request.response().isDone() && request.response().join().committed()) {
                run.add(request.response().join());
            } else {
                run.clear();
            }
            if (run.size() == SUCCESSES) {
                return run.stream()
                        .map(response -> Duration.ofNanos(response.nanos() - since))
                        .min(Comparator.naturalOrder());
            }
        }
        return Optional.empty();
    }

    /** Stops the load, and compares the databases with all responses. */
    void verify() {
        timer.close();
        requests.forEach(request -> request.response().join());
        site.awaitIdle();
        Map<String, Long> orders = entries(site.orders);
        Map<String, Long> stock = entries(site.stockDatabase());
        requests.forEach(request -> {
            String id = String.valueOf(request.id());
            List<Long> found = List.of(orders.getOrDefault(id, 0L), stock.getOrDefault(id, 0L));
            List<Long> whole = List.of((long) request.kind().orderEntries, (long) request.kind().stockEntries);
            List<Long> none = List.of(0L, 0L);
            Response response = request.response().join();
            List<List<Long>> allowed = response.committed()
                    ? List.of(whole)
                    : response.text().startsWith(ShopController.ABORTED) ? List.of(none) : List.of(whole, none);
            assertThat(allowed)
                    .as("%s %s: %s", request.kind(), id, response.text())
                    .contains(found);
        });
    }

    private static Map<String, Long> entries(Database database) {
        return query(database, "select purchase from entry").stream()
                .collect(Collectors.groupingBy(id -> id, Collectors.counting()));
    }

    @Override
    public void close() {
        timer.close();
    }
}
