package dev.concordat.verification.benchmark.app;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Serves a service's one write, and runs the caller's load. */
@RestController
class BankController {

    private final Product product;
    private final List<Accounts> databases;
    private final List<String> services;
    private final RestClient client;
    private final ApplicationAvailability availability;

    BankController(
            Product product,
            List<DataSource> sources,
            Bank.Setup setup,
            RestClient.Builder client,
            ApplicationAvailability availability) {
        this.product = product;
        this.databases = sources.stream()
                .map(source -> new Accounts(product.localTransactions(source), new JdbcTemplate(source)))
                .toList();
        this.services = setup.services();
        this.client = client.defaultRequest(request -> product.headers().forEach(request::header))
                .build();
        this.availability = availability;
    }

    @PostMapping("/accounts/{account}/{amount}")
    void add(@PathVariable int account, @PathVariable int amount) {
        databases.getFirst().add(account, amount);
    }

    @PostMapping("/load/{length}")
    Load.Result run(@PathVariable Duration length, @RequestBody Load load) {
        return load.run(
                length,
                (from, to) -> product.runAtomically(() -> {
                    book(load, 0, from, -1);
                    book(load, 1, to, 1);
                }));
    }

    private void book(Load load, int side, int account, int amount) {
        if (load.remote()) {
            client.post()
                    .uri(URI.create(services.get(side) + "/accounts/" + account + "/" + amount))
                    .retrieve()
                    .toBodilessEntity();
        } else {
            databases.get(side).add(account, amount);
        }
    }

    /** Replaces Actuator, whose request metrics would be part of every measurement. */
    @GetMapping("/actuator/health/readiness")
    ResponseEntity<Void> readiness() {
        return ResponseEntity.status(availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC ? 200 : 503)
                .build();
    }
}
