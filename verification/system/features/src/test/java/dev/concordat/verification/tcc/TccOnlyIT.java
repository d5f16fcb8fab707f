package dev.concordat.verification.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.spring.health.ParticipantHealth;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/** Tests a web service that uses only TCC, on a server with {@code max_prepared_transactions = 0}. */
@Tag("slow")
class TccOnlyIT {

    private static LocalPostgres server;
    private static Database database;
    private static ConfigurableApplicationContext service;
    private static GlobalTransactionTemplate global;
    private static RestClient http;

    @RestController
    @Import(Seats.class)
    static class Endpoints {

        private final Seats seats;

        Endpoints(Seats seats) {
            this.seats = seats;
        }

        @PostMapping("/reserve/{item}")
        void reserve(@PathVariable String item) {
            seats.reserveSeat(item, seats.count(item));
            if (item.equals("failing")) {
                throw new IllegalStateException("planned");
            }
        }
    }

    @BeforeAll
    static void start() {
        server = LocalPostgres.start();
        SharedServers.execute(server.admin(), "alter system set max_prepared_transactions = 0");
        server.stop();
        server.restart();
        database = server.createDatabase();
        SharedServers.execute(database, Seats.SCHEMA);
        Map<String, String> settings = Applications.settings("tcc-only", database);
        settings.put("spring.main.web-application-type", "servlet");
        settings.put("spring.main.lazy-initialization", "true");
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", "0");
        settings.put("concordat.participant.writes-outside", "refuse");
        service = Applications.start(settings, Endpoints.class);
        global = service.getBean(GlobalTransactionTemplate.class);
        http = RestClient.builder()
                .baseUrl("http://127.0.0.1:" + service.getEnvironment().getProperty("local.server.port"))
                .requestInterceptor(service.getBean(BranchPropagationInterceptor.class))
                .build();
    }

    @AfterAll
    static void stop() {
        service.close();
        server.close();
    }

    @Test
    void callThatReadsAndTriesIsConfirmed() {
        global.execute(
                transaction -> http.post().uri("/reserve/seat").retrieve().toBodilessEntity());

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(effects("seat")).containsExactly("confirm 0", "try 0"));
    }

    @Test
    void failedCallIsCancelledAlthoughItsCallerGoesOn() {
        global.execute(transaction -> assertThatThrownBy(
                        () -> http.post().uri("/reserve/failing").retrieve().toBodilessEntity())
                .isInstanceOf(HttpServerErrorException.class));

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(effects("failing")).containsExactly("cancel 0 R0 1970-01-01T00:00:00Z", "try 0"));
    }

    @Test
    void plainWriteIsRejectedWithAnExplanation() {
        assertThatThrownBy(() -> global.execute(transaction -> {
                    service.getBean(Seats.class).write("plain");
                    return true;
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContainingAll("max_prepared_transactions is 0", "Move it into a @TccBranch method");

        assertThat(effects("plain")).isEmpty();
    }

    @Test
    void healthIsUp() {
        assertThat(service.getBean(ParticipantHealth.class).check().up()).isTrue();
    }

    private static List<String> effects(String item) {
        return SharedServers.query(database, "select text from effect where item = '" + item + "' order by text");
    }
}
