package dev.concordat.verification.deployments;

import java.net.URI;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/** A service that stores a row for each call. It also runs on Spring Boot 3.5. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({LedgerApplication.Ledger.class, CounterApplication.Readiness.class})
class LedgerApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(LedgerApplication.class, arguments);
    }

    @RestController
    static class Ledger {

        private final JdbcClient jdbc;
        private final RestClient http;

        Ledger(JdbcClient jdbc, RestClient.Builder builder) {
            this.jdbc = jdbc;
            this.http =
                    builder.requestFactory(new JdkClientHttpRequestFactory()).build();
        }

        /** Writes for a GET too, which every client repeats. */
        @RequestMapping("/entries/{name}")
        @Transactional
        public void addEntry(@PathVariable("name") String name) {
            jdbc.sql("insert into entry (name) values (?)").param(name).update();
        }

        @PostMapping("/items/{name}")
        @Transactional
        public void addItem(@PathVariable("name") String name) {
            jdbc.sql("insert into item (name) values (?)").param(name).update();
        }

        /** Adds an entry, and sends a GET to one target after the other until one responds. */
        @PostMapping("/relay/{name}")
        @Transactional
        public void relay(@PathVariable("name") String name, @RequestParam("to") List<URI> targets) {
            addEntry(name);
            for (URI target : targets) {
                try {
                    http.get().uri(target).retrieve().toBodilessEntity();
                    return;
                } catch (ResourceAccessException unreachable) {
                    // The next target is the retry, and without one the service does without the call.
                }
            }
        }
    }
}
