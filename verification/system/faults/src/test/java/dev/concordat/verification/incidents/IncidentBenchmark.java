package dev.concordat.verification.incidents;

import static dev.concordat.verification.incidents.ScriptServices.call;
import static dev.concordat.verification.incidents.ScriptServices.isLocked;
import static dev.concordat.verification.incidents.ScriptServices.writes;
import static dev.concordat.verification.site.ServiceProcess.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.faults.Fault;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs everyday incidents under five orders a second, and prints how many of those failed or were late. Two sites have each
 * incident at the same time, so that they share the machine's noise. See docs/internals/benchmarks.md.
 */
class IncidentBenchmark {

    private static final Map<String, String> DEFAULTS = Map.of("spring.http.clients.read-timeout", "20s");
    private static final Map<String, String> RECOMMENDED = Map.of(
            "concordat.timeout",
            "10s",
            "spring.http.clients.read-timeout",
            "5s",
            "concordat.participant.lock-timeout",
            "2s");

    private static final String DEADLOCK = "two orders lock rows in PostgreSQL and MariaDB in opposite order";

    /** The connection pools on the server, plus two. */
    private static final int MINIMUM_SLOTS = 42;

    private static final int WARM_UP_ORDERS = Integer.getInteger("incidents.warm-up", 400);

    private final List<IncidentSite> sites = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        sites.forEach(IncidentSite::close);
        threads.shutdownNow();
    }

    @Test
    void incidents() throws IOException, InterruptedException {
        sites.add(new IncidentSite(MINIMUM_SLOTS, DEFAULTS));
        sites.add(new IncidentSite(200, RECOMMENDED));
        warmUp(WARM_UP_ORDERS);

        System.out.println("| failed / late / sent | with the defaults | with the recommended values |\n|---|---|---|");
        measure("no incident", site -> after(10, orders(site)));
        measure(
                "a method waits 5 s for a third party, 2.5 times a second",
                site -> beside(site, 20, new SteadyLoad(2.5, () -> site.order("slow", "sleep 5000"))));
        measure(
                "a hot row is held for 300 ms, four times a second",
                site -> beside(
                        site, 20, new SteadyLoad(4, () -> site.order("hot", call(site.stockUrl, 1), "sleep 300"))));
        measure(DEADLOCK, site -> deadlocks(site, 3));
        measure("64 orders arrive at once", IncidentBenchmark::burst);
        measure("the coordinator pauses for 6 s, at twice the load", IncidentBenchmark::pauseCoordinator);
        measure("a stock instance is frozen, and leaves nginx after 3 s", IncidentBenchmark::freezeStock);
        measureInitiatorFaults();
        measure("a stock instance gets SIGTERM", site -> deploy(site, false));
        measure("the same, 3 s after it has left nginx", site -> deploy(site, true));
        sites.forEach(site -> site.replaceStocks(Map.of("concordat.participant.url", ClosedPort.URL)));
        measure("the stock instances cannot reach each other", IncidentBenchmark::separateStocks);
    }

    /** Runs one incident at one site. With {@code -Dtest.mysql}, the payment service uses that server, whatever its version. */
    @Test
    void oppositeLockOrders() throws IOException {
        Map<String, String> settings = new HashMap<>(DEFAULTS);
        settings.put("concordat.participant.mysql-deadlock-detection", "true");
        sites.add(new IncidentSite(MINIMUM_SLOTS, settings));
        warmUp(WARM_UP_ORDERS);

        measure(DEADLOCK, site -> deadlocks(site, 10));
    }

    /** Kills and freezes an initiator that has the default timeout of 30 s. */
    @Test
    void silentInitiator() throws IOException {
        sites.add(new IncidentSite(MINIMUM_SLOTS, DEFAULTS));
        warmUp(WARM_UP_ORDERS);
        measureInitiatorFaults();
    }

    /** Pauses a callee for longer than its callers' read timeout, while they all want one of its rows. */
    @Test
    void pausedCallee() throws IOException {
        sites.add(new IncidentSite(MINIMUM_SLOTS, Map.of("spring.http.clients.read-timeout", "2s")));
        warmUp(WARM_UP_ORDERS);
        measure("a stock instance pauses for 3 s, and 20 orders a second want one row", IncidentBenchmark::pauseStock);
    }

    private void measureInitiatorFaults() {
        measure("an initiator is killed, and one order a second wants its row", IncidentBenchmark::killInitiator);
        measure("an initiator is frozen, and one order a second wants its row", IncidentBenchmark::freezeInitiator);
    }

    private void measure(String incident, Function<IncidentSite, String> run) {
        warmUp(15);
        System.out.println("| " + incident + " | " + String.join(" | ", atEachSite(run)) + " |");
        sites.forEach(IncidentSite::assertAtomic);
    }

    private void warmUp(int orders) {
        atEachSite(site -> {
            site.repair();
            return Stream.generate(() -> site.order("order").join())
                    .limit(orders)
                    .toList();
        });
    }

    private <T> List<T> atEachSite(Function<IncidentSite, T> action) {
        List<CompletableFuture<T>> running = sites.stream()
                .map(site -> CompletableFuture.supplyAsync(() -> action.apply(site), threads))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    /** Needs the most slots for prepared transactions. Such orders queue, so only failures count. */
    private static String burst(IncidentSite site) {
        List<CompletableFuture<String>> orders =
                Stream.generate(() -> site.order("order")).limit(64).toList();
        return orders.stream()
                        .filter(order -> !order.join().equals(ScriptApplication.COMMITTED))
                        .count() + " / – / " + orders.size();
    }

    /** Closes one cycle after another, and measures from then until the survivor's response. The victim's database alternates. */
    private static String deadlocks(IncidentSite site, int cycles) {
        List<String> calls = List.of(call(site.stockUrl, 5), call(site.payment.url(), 5));
        List<Long> survivorMillis = new ArrayList<>();
        SteadyLoad load = orders(site);
        for (int cycle = 0; cycle < cycles; cycle++) {
            survivorMillis.addAll(deadlock(site, cycle % 2 == 0 ? calls : calls.reversed()));
        }
        String others = load.finish();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(List.of(writes(site.stockRows, 5), writes(site.paymentRows, 5)))
                        .containsOnly(survivorMillis.size()));
        LongSummaryStatistics millis =
                survivorMillis.stream().mapToLong(Long::longValue).summaryStatistics();
        return others + ", " + millis.getCount() + " survivors of " + cycles + " cycles"
                + (survivorMillis.isEmpty() ? "" : " after " + millis.getMin() + " to " + millis.getMax() + " ms");
    }

    /** Returns the milliseconds that each committed transaction took. */
    private static List<Long> deadlock(IncidentSite site, List<String> calls) {
        List<CompletableFuture<String>> transactions = new ArrayList<>();
        for (int side = 0; side < 2; side++) {
            transactions.add(site.services.run(
                    site.orders.get(side), "crossing", calls.get(side), "pause", calls.get(1 - side)));
            site.services.awaitPaused(site.orders.get(side), 1);
        }
        List<Long> millis = new CopyOnWriteArrayList<>();
        site.services.resume(site.orders.getFirst(), 1);
        long start = System.nanoTime();
        site.services.resume(site.orders.getLast(), 1);
        transactions.stream()
                .map(transaction -> transaction.thenAccept(result -> {
                    if (result.equals(ScriptApplication.COMMITTED)) {
                        millis.add(Duration.ofNanos(System.nanoTime() - start).toMillis());
                    }
                }))
                .toList()
                .forEach(CompletableFuture::join);
        return millis;
    }

    private static String pauseCoordinator(IncidentSite site) {
        SteadyLoad load = new SteadyLoad(10, () -> site.order("order"));
        Fault.whileFrozen(site.coordinator, () -> sleep(6));
        return load.finish();
    }

    private static String freezeStock(IncidentSite site) {
        hold(site, 2);
        SteadyLoad load = orders(site);
        AtomicInteger locked = new AtomicInteger();
        Fault.whileFrozen(site.stocks.getFirst(), () -> {
            site.services.resume(site.orders.getFirst(), 1);
            for (int second = 1; second <= 40; second++) {
                sleep(1);
                locked.addAndGet(isLocked(site.stockRows, 2) ? 1 : 0);
                if (second == 3) {
                    site.balance(List.of(site.stocks.getLast()));
                }
            }
            load.stop();
        });
        return load.finish() + ", locked for " + locked + " of 40 s";
    }

    private static String killInitiator(IncidentSite site) {
        hold(site, 3);
        site.orders.getFirst().kill();
        return whileRowIsWanted(site, 3);
    }

    private static String freezeInitiator(IncidentSite site) {
        hold(site, 6);
        AtomicReference<String> result = new AtomicReference<>("");
        Fault.whileFrozen(site.orders.getFirst(), () -> result.set(whileRowIsWanted(site, 6)));
        site.services.resume(site.orders.getFirst(), 1);
        return result.get();
    }

    /** Sends all orders to the second order instance, and measures until the first one commits that writes the row. */
    private static String whileRowIsWanted(IncidentSite site, int row) {
        long start = System.nanoTime();
        JavaProcess survivor = site.orders.getLast();
        SteadyLoad wanting = new SteadyLoad(1, () -> site.orderAt(survivor, "popular", call(site.stockUrl, row)));
        SteadyLoad load = new SteadyLoad(5, () -> site.orderAt(survivor, "order"));
        await().atMost(LIMIT).until(() -> writes(site.stockRows, row) > 0);
        Duration locked = Duration.ofNanos(System.nanoTime() - start);
        sleep(5);
        load.stop();
        wanting.finish();
        return load.finish() + ", locked for " + locked.toMillis() + " ms";
    }

    /** The harm lasts until the last order fails or commits late, whichever row it wants. */
    private static String pauseStock(IncidentSite site) {
        JavaProcess stock = site.stocks.getFirst();
        site.balance(List.of(stock));
        SteadyLoad hot =
                new SteadyLoad(20, () -> site.services.run(site.orders.getFirst(), "hot", call(stock.url(), 7)));
        SteadyLoad others = orders(site);
        sleep(5);
        Fault.whileFrozen(stock, () -> sleep(3));
        long end = System.nanoTime();
        sleep(20);
        hot.stop();
        return others.finish() + ", harmed for " + others.harmSince(end).toMillis() + " ms afterwards; for that row "
                + hot.finish() + ", harmed for " + hot.harmSince(end).toMillis() + " ms";
    }

    private static String deploy(IncidentSite site, boolean leavesFirst) {
        SteadyLoad load = orders(site);
        if (leavesFirst) {
            site.balance(List.of(site.stocks.getLast()));
        }
        sleep(3);
        // The instance drains while it holds a transaction.
        hold(site, 4);
        site.stocks.getFirst().terminate();
        sleep(2);
        site.services.resume(site.orders.getFirst(), 1);
        String result = after(5, load);
        site.stocks.getFirst().awaitExit(LIMIT);
        return result;
    }

    private static String separateStocks(IncidentSite site) {
        String result = after(15, orders(site));
        String health =
                site.services.post(site.stocks.getFirst().url(), "/health", "").join();
        return result + (health.contains("unreachableInstances") ? ", reported" : ", not reported");
    }

    /** Locks a row at the first stock instance, for a transaction that pauses at the first order instance. */
    private static void hold(IncidentSite site, int row) {
        var unused = site.services.run(
                site.orders.getFirst(), "victim", call(site.stocks.getFirst().url(), row), "pause");
        site.services.awaitPaused(site.orders.getFirst(), 1);
    }

    private static SteadyLoad orders(IncidentSite site) {
        return new SteadyLoad(5, () -> site.order("order"));
    }

    private static String beside(IncidentSite site, int seconds, SteadyLoad cause) {
        SteadyLoad load = orders(site);
        sleep(seconds);
        load.stop();
        cause.finish();
        return load.finish();
    }

    private static String after(int seconds, SteadyLoad load) {
        sleep(seconds);
        return load.finish();
    }

    /** Sets the duration of an incident or a measurement. No assertion depends on it. */
    private static void sleep(int seconds) {
        try {
            Thread.sleep(Duration.ofSeconds(seconds));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
