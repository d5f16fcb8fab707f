package dev.concordat.verification.faults;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.support.Http;
import java.net.URI;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import tools.jackson.databind.json.JsonMapper;

/** Sends a service three transactions a second, and observes when the primary shows each, and how many sessions it has. */
final class StallLoad implements AutoCloseable {

    private static final AtomicLong IDS = new AtomicLong();

    private final URI coordinator;
    private final URI service;
    private final StallServers servers;
    private final Connection observer;
    private final Http http = new Http(Shop.LIMIT);
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final Map<Long, Long> visibleSince = new ConcurrentHashMap<>();
    private final AtomicInteger mostSessions = new AtomicInteger();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private volatile Future<?> sending = CompletableFuture.completedFuture(true);
    private volatile long lastRollback = System.nanoTime();

    enum Kind {
        CONTROL,
        ONE_PHASE,
        TWO_PHASE,
        /** A branch that was prepared before the stall, and is committed in it. */
        PREPARED
    }

    /**
     * A finished transaction, with times of {@link System#nanoTime}.
     *
     * @param end when its entry became visible; without an entry, when the response arrived
     */
    record Result(Kind kind, long begin, long end, boolean visible, String response) {}

    private record Response(String text, long nanos) {}

    private record Request(long id, Kind kind, long begin, CompletableFuture<Response> response) {}

    StallLoad(URI coordinator, URI service, StallServers servers) throws SQLException {
        this.coordinator = coordinator;
        this.service = service;
        this.servers = servers;
        this.observer = servers.database().connect();
        JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(observer, true));
        var unused = timer.scheduleWithFixedDelay(() -> observe(jdbc), 0, 200, TimeUnit.MILLISECONDS);
    }

    private void observe(JdbcTemplate jdbc) {
        jdbc.queryForList("select purchase from entry", Long.class)
                .forEach(id -> visibleSince.putIfAbsent(Objects.requireNonNull(id), System.nanoTime()));
        var statements = jdbc.queryForList(servers.sessionsQuery(), String.class);
        mostSessions.accumulateAndGet(statements.size(), Math::max);
        if (statements.toString().contains("xa rollback")) {
            lastRollback = System.nanoTime();
        }
    }

    void start() {
        sending = timer.scheduleAtFixedRate(this::send, 0, 1, TimeUnit.SECONDS);
    }

    private void send() {
        long control = IDS.incrementAndGet();
        long onePhase = IDS.incrementAndGet();
        long twoPhase = IDS.incrementAndGet();
        String purchase = JsonMapper.shared().writeValueAsString(new Purchase(onePhase, List.of(), List.of()));
        record(control, Kind.CONTROL, () -> put("/local/" + control).body());
        record(
                onePhase,
                Kind.ONE_PHASE,
                () -> http.sendJsonAsync("POST", service.resolve("/purchases"), purchase)
                        .join()
                        .body());
        record(twoPhase, Kind.TWO_PHASE, () -> callAndCommit(twoPhase));
    }

    private String callAndCommit(long id) {
        PlainCaller caller = PlainCaller.begin(coordinator, "{\"timeout\": \"PT30S\"}", Shop.LIMIT);
        PlainCaller.Response called = caller.put(service + "/entries/" + id + "/called");
        if (called.status() != 200) {
            caller.decide("abort", "");
            return ShopController.ABORTED + called;
        }
        return PlainPurchasing.describe(caller.decide("commit", "{\"calls\": 1, \"await\": \"decision\"}"));
    }

    private HttpResponse<String> put(String path) {
        return http.sendAsync("PUT", service.resolve(path)).join();
    }

    private void record(long id, Kind kind, Supplier<String> work) {
        requests.add(new Request(
                id,
                kind,
                System.nanoTime(),
                CompletableFuture.supplyAsync(work, Thread::startVirtualThread)
                        .exceptionally(failure -> ShopController.UNKNOWN + failure)
                        .thenApply(text -> new Response(text, System.nanoTime()))));
    }

    /** Leaves a branch prepared that has written for that long, and returns its number. */
    long prepare(Duration writing) {
        long id = IDS.incrementAndGet();
        HttpResponse<String> response = put("/prepared/" + id + "/" + writing.toSeconds());
        if (response.statusCode() != 200) {
            throw new IllegalStateException("The branch was not prepared: " + response.body());
        }
        return id;
    }

    void commit(long prepared) {
        record(prepared, Kind.PREPARED, () -> {
            put("/decisions/" + prepared + "/true");
            return ShopController.COMMITTED;
        });
    }

    void abort(long prepared) {
        put("/decisions/" + prepared + "/false");
    }

    /** Returns when the server last showed an XA ROLLBACK. */
    long lastRollback() {
        return lastRollback;
    }

    int mostSessions() {
        return mostSessions.get();
    }

    /** Stops sending, and waits until the primary shows every acknowledged commit. */
    List<Result> finish() {
        sending.cancel(false);
        List<Request> sent = List.copyOf(requests);
        sent.forEach(request -> request.response().join());
        await("the primary shows every commit")
                .atMost(Shop.LIMIT)
                .until(() -> sent.stream()
                        .filter(request -> request.response().join().text().equals(ShopController.COMMITTED))
                        .allMatch(request -> visibleSince.containsKey(request.id())));
        return sent.stream().map(this::result).toList();
    }

    private Result result(Request request) {
        Response response = request.response().join();
        Long visible = visibleSince.get(request.id());
        return new Result(
                request.kind(),
                request.begin(),
                visible == null ? response.nanos() : visible,
                visible != null,
                response.text());
    }

    @Override
    public void close() throws SQLException {
        timer.close();
        observer.close();
    }
}
