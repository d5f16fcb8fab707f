package dev.concordat.verification.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Sends orders over each route concurrently, and records their outcomes. Every third order fails after its calls. */
final class OrderLoad implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int ORDERS_PER_ROUTE = 3;

    /** The initiator calls one instance of the other service, and then another or the same. */
    record Route(JavaProcess initiator, JavaProcess first, JavaProcess second) {

        @Override
        public String toString() {
            return initiator.name() + " calls " + first.name() + " and " + second.name();
        }
    }

    /** {@code FAILED} is an abort that the order did not plan. */
    enum Outcome {
        COMMITTED,
        ABORTED,
        FAILED,
        UNKNOWN
    }

    record Order(String name, Route route, Outcome outcome) {}

    private final Http http = new Http(ServiceProcess.LIMIT);
    private final Queue<Order> orders = new ConcurrentLinkedQueue<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private ScheduledExecutorService callers = Executors.newScheduledThreadPool(1);
    private List<Route> routes = List.of();

    /** Waits for the orders in flight, and continues with every route between these instances, in both directions. */
    void runBetween(List<JavaProcess> one, List<JavaProcess> other) {
        stop();
        routes = Stream.concat(routes(one, other), routes(other, one)).toList();
        callers = Executors.newScheduledThreadPool(routes.size());
        for (Route route : routes) {
            AtomicInteger sent = new AtomicInteger();
            var unused = callers.scheduleWithFixedDelay(
                    () -> send(route, sent.incrementAndGet() % 3 == 0), 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private static Stream<Route> routes(List<JavaProcess> initiators, List<JavaProcess> callees) {
        return initiators.stream()
                .flatMap(initiator -> Stream.of(callees, callees.reversed())
                        .distinct()
                        .map(order -> new Route(initiator, order.getFirst(), order.getLast())));
    }

    /** Waits until each route has committed and aborted further orders. */
    void awaitProgress() {
        int before = orders.size();
        await().atMost(ServiceProcess.LIMIT)
                .untilAsserted(() -> assertThat(routes).allSatisfy(route -> {
                    List<Outcome> outcomes = orders.stream()
                            .skip(before)
                            .filter(order -> order.route().equals(route))
                            .map(Order::outcome)
                            .toList();
                    assertThat(outcomes)
                            .as("%s", route)
                            .contains(Outcome.ABORTED)
                            .filteredOn(Outcome.COMMITTED::equals)
                            .hasSizeGreaterThanOrEqualTo(ORDERS_PER_ROUTE);
                }));
    }

    /** Waits for the orders in flight, and returns all orders. */
    List<Order> stop() {
        callers.close();
        return List.copyOf(orders);
    }

    private void send(Route route, boolean fail) {
        String name = "order-" + numbers.incrementAndGet();
        URI url = route.initiator()
                .url()
                .resolve("/orders/%s?fail=%s&to=%s,%s"
                        .formatted(
                                name, fail, route.first().url(), route.second().url()));
        orders.add(new Order(name, route, outcomeOf(url)));
    }

    private Outcome outcomeOf(URI order) {
        try {
            return switch (http.send("POST", order).statusCode()) {
                case 200 -> Outcome.COMMITTED;
                case 409 -> Outcome.ABORTED;
                case 504 -> Outcome.UNKNOWN;
                default -> Outcome.FAILED;
            };
        } catch (IOException e) {
            return Outcome.UNKNOWN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Outcome.UNKNOWN;
        }
    }

    @Override
    public void close() {
        callers.shutdownNow();
        http.client().shutdownNow();
    }
}
