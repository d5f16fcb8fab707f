package dev.concordat.verification.benchmark.app;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Serves a service's one write, and runs the caller's load. */
@RestController
class BankController {

    /** All but the first transfer of the shortest transaction that is compared with a longer one. */
    private static final int TIMED_TRANSFERS = 4;

    private final Product product;
    private final List<Accounts> databases;
    private final Orders orders;
    private final List<String> services;
    private final RestClient client;
    private final RestCaller restCaller;
    private final ApplicationAvailability availability;

    BankController(
            Product product,
            List<JdbcTransactionManager> managers,
            Bank.Setup setup,
            RestClient.Builder client,
            RestCaller restCaller,
            ApplicationAvailability availability) {
        this.product = product;
        this.databases = managers.stream()
                .map(manager -> new Accounts(product.localTransactions(manager), jdbc(manager)))
                .toList();
        this.orders = new Orders(product.localTransactions(managers.getLast()), jdbc(managers.getLast()));
        this.services = setup.services();
        this.client = client.defaultRequest(request -> product.headers().forEach(request::header))
                .build();
        this.restCaller = restCaller;
        this.availability = availability;
    }

    private static JdbcTemplate jdbc(JdbcTransactionManager manager) {
        return new JdbcTemplate(Objects.requireNonNull(manager.getDataSource()));
    }

    @PostMapping("/accounts/{account}/{amount}")
    void add(@PathVariable int account, @PathVariable int amount) {
        databases.getFirst().add(account, amount);
    }

    @PostMapping("/load/{length}")
    Load.Result run(@PathVariable Duration length, @RequestBody Load load) throws InterruptedException {
        return load.run(length, (from, to, lastCalls) -> work(load, from, to, lastCalls));
    }

    private void work(Load load, int from, int to, LongConsumer lastCalls) throws Exception {
        Runnable transfers = () -> transfer(load, from, to, lastCalls);
        switch (load.flow()) {
            case LOCAL, REMOTE -> product.runAtomically(transfers);
            case REST -> restCaller.post(List.of(bookingUrl(0, from, -1), bookingUrl(1, to, 1)));
            case ORDER -> product.runAtomically(() -> orders.place(from, transfers));
            case ORDER_JOINED -> product.runAtomically(() -> orders.placeJoined(from, transfers));
        }
    }

    private void transfer(Load load, int from, int to, LongConsumer lastCalls) {
        for (int i = 0; i < load.transfers(); i++) {
            long start = System.nanoTime();
            book(load, 0, (from + i) % load.rows(), -1);
            book(load, 1, (to + i) % load.rows(), 1);
            if (i >= load.transfers() - TIMED_TRANSFERS) {
                lastCalls.accept((System.nanoTime() - start) / 2);
            }
        }
    }

    private void book(Load load, int side, int account, int amount) {
        if (load.flow() != Load.Flow.LOCAL) {
            client.post().uri(bookingUrl(side, account, amount)).retrieve().toBodilessEntity();
        } else {
            databases.get(side).add(account, amount);
        }
    }

    private URI bookingUrl(int side, int account, int amount) {
        return URI.create(services.get(side) + "/accounts/" + account + "/" + amount);
    }

    /** Replaces Actuator, whose request metrics would be part of every measurement. */
    @GetMapping("/actuator/health/readiness")
    ResponseEntity<Void> readiness() {
        return ResponseEntity.status(availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC ? 200 : 503)
                .build();
    }
}
