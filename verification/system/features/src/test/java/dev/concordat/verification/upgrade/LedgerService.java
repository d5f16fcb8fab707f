package dev.concordat.verification.upgrade;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.tcc.TccBranch;
import java.net.URI;
import java.util.List;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/** A service that stores a named entry for each call. It uses only the API that the latest release has too. */
@EnableAutoConfiguration
@Import({LedgerService.Entries.class, LedgerService.Orders.class, LedgerService.Readiness.class})
class LedgerService {

    static final String QUEUE = "orders";

    public static void main(String[] arguments) {
        SpringApplication.run(LedgerService.class, arguments);
    }

    @Bean
    static JmsTemplate orderMessages(@Value("${ledger.broker}") String url) {
        return new JmsTemplate(new ActiveMQConnectionFactory(url));
    }

    /** Only the instances of this version can reach this broker, so they publish what the others have stored. */
    @Bean
    static JmsTemplate delayedMessages(@Value("${ledger.delayed-broker}") String url) {
        return new JmsTemplate(new ActiveMQConnectionFactory(url));
    }

    @RestController
    static class Entries {

        private final JdbcClient jdbc;

        Entries(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/entries/{name}")
        @Transactional
        public void add(@PathVariable String name) {
            jdbc.sql("insert into entry (name) values (?)").param(name).update();
        }

        @PostMapping("/steps/{name}")
        @TccBranch(name = "step", confirm = "confirm", cancel = "cancel")
        public void step(@PathVariable String name) {
            add(name + " tried");
        }

        void confirm(String name) {
            add(name + " confirmed");
        }

        void cancel(String name) {
            add(name + " cancelled");
        }
    }

    /** Each method returns its transaction's id. */
    @RestController
    static class Orders {

        private final Entries entries;
        private final JmsTemplate messages;
        private final JmsTemplate delayed;
        private final RestClient http;

        Orders(
                Entries entries,
                @Qualifier("orderMessages") JmsTemplate messages,
                @Qualifier("delayedMessages") JmsTemplate delayed,
                RestClient.Builder builder) {
            this.entries = entries;
            this.messages = messages;
            this.delayed = delayed;
            this.http =
                    builder.requestFactory(new JdkClientHttpRequestFactory()).build();
        }

        /** Adds an entry here and at each callee, and sends a message. */
        @PostMapping("/orders/{name}")
        @GlobalTransactional
        @Transactional
        public String order(
                @PathVariable String name,
                @RequestParam List<URI> to,
                @RequestParam(defaultValue = "false") boolean fail) {
            entries.add(name);
            messages.convertAndSend(QUEUE, name);
            to.forEach(callee -> post(callee + "/entries/" + name));
            return finish(fail);
        }

        @PostMapping("/keyed-orders/{name}")
        @GlobalTransactional(idempotencyKey = "#name")
        @Transactional
        public String orderOnce(@PathVariable String name, @RequestParam List<URI> to) {
            return order(name, to, false);
        }

        @PostMapping("/delayed-messages/{name}")
        @GlobalTransactional
        @Transactional
        public String sendDelayed(@PathVariable String name) {
            delayed.convertAndSend(QUEUE, name);
            return finish(false);
        }

        /** Runs a step here and one at the callee, and suspends the saga. */
        @PostMapping("/sagas/{name}")
        @GlobalTransactional(saga = true, timeout = "1h")
        public String begin(@PathVariable String name, @RequestParam URI to) {
            entries.step(name);
            post(to + "/steps/" + name);
            current().suspend();
            return finish(false);
        }

        @PostMapping("/sagas/{name}/{saga}")
        @GlobalTransactional(resume = "#saga")
        public String resume(@PathVariable String name, @PathVariable String saga, @RequestParam boolean fail) {
            entries.step(name + " again");
            return finish(fail);
        }

        @ExceptionHandler(UnknownOutcomeException.class)
        @ResponseStatus(HttpStatus.GATEWAY_TIMEOUT)
        public void unknownOutcome() {}

        private void post(String url) {
            http.post().uri(url).retrieve().toBodilessEntity();
        }

        private static String finish(boolean fail) {
            if (fail) {
                throw new ResponseStatusException(HttpStatus.CONFLICT, "planned");
            }
            return current().id().value();
        }

        private static GlobalTransaction current() {
            return GlobalTransactionContext.current().orElseThrow();
        }
    }

    /** Stands in for the readiness probe of Actuator. */
    @RestController
    record Readiness(ApplicationAvailability availability) {

        @GetMapping("/actuator/health/readiness")
        ResponseEntity<Void> readiness() {
            boolean ready = availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
            return new ResponseEntity<>(ready ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE);
        }
    }
}
