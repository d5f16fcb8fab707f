package dev.concordat.verification.incidents;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.spring.health.ParticipantHealth;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service whose transactions run the steps of the request. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@RestController
class ScriptApplication {

    static final String COMMITTED = "committed";

    private final GlobalTransactionTemplate global;
    private final TransactionTemplate local;
    private final JdbcTemplate jdbc;
    private final RestClient http;
    private final ApplicationContext context;
    private final Semaphore pauses = new Semaphore(0);

    ScriptApplication(
            GlobalTransactionTemplate global,
            TransactionTemplate local,
            JdbcTemplate jdbc,
            RestClient.Builder http,
            ApplicationContext context) {
        this.global = global;
        this.local = local;
        this.jdbc = jdbc;
        this.http = http.build();
        this.context = context;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(ScriptApplication.class, arguments);
    }

    /** Returns {@link #COMMITTED} or the failure. */
    @PostMapping("/run/{method}")
    String run(
            @PathVariable("method") String method,
            @RequestParam("seconds") Optional<Integer> timeout,
            @RequestBody String steps) {
        GlobalTransactionOptions named = GlobalTransactionOptions.DEFAULTS.withName(method);
        try {
            return global.execute(
                    timeout.map(Duration::ofSeconds).map(named::withTimeout).orElse(named),
                    transaction -> local.execute(status -> {
                        steps.lines().forEach(this::execute);
                        return COMMITTED;
                    }));
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    /** The step {@code sleep} simulates a slow third party in the benchmark. Tests use {@code pause}. */
    private void execute(String step) {
        String[] words = step.split(" ", 2);
        try {
            switch (words[0]) {
                case "write" -> write(Integer.parseInt(words[1]));
                case "call" -> http.post().uri(words[1]).retrieve().toBodilessEntity();
                case "get" -> http.get().uri(words[1]).retrieve().toBodilessEntity();
                case "try" -> attempt("call " + words[1]);
                case "try-get" -> attempt("get " + words[1]);
                case "lock" -> GlobalTransactionContext.lock(words[1]);
                case "sleep" -> Thread.sleep(Long.parseLong(words[1]));
                case "pause" -> pauses.acquire();
                default -> throw new IllegalArgumentException(step);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void attempt(String step) {
        try {
            execute(step);
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(ScriptApplication.class).info("Continuing after a failed call", e);
        }
    }

    @PostMapping("/rows/{id}")
    void write(@PathVariable("id") int id) {
        local.executeWithoutResult(status -> jdbc.update("update item set n = n + 1 where id = ?", id));
    }

    @RequestMapping("/paused")
    int paused() {
        return pauses.getQueueLength();
    }

    @PostMapping("/resume/{count}")
    void resume(@PathVariable("count") int count) {
        pauses.release(count);
    }

    @PostMapping("/health")
    String health() {
        return context.getBean(ParticipantHealth.class).check().toString();
    }

    @GetMapping("/actuator/health/readiness")
    ResponseEntity<Void> readiness() {
        boolean ready =
                context.getBean(ApplicationAvailability.class).getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
        return new ResponseEntity<>(ready ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE);
    }
}
