package dev.concordat.verification.outbox;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.test.PublishedMessage;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.context.WebApplicationContext;

/** Tests the messages of a service that a plain REST caller calls. */
@SpringBootTest(properties = "spring.autoconfigure.exclude=" + Shop.JPA)
@ConcordatTest(stubbedBrokers = true)
@Import(PlainCallerOutboxIT.Messages.class)
@DirtiesContext
@Tag("slow")
class PlainCallerOutboxIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private WebApplicationContext context;

    @RestController
    record Messages(Shop.Work work, RabbitTemplate rabbit) {

        @PostMapping("/messages/{text}/{status}")
        public ResponseEntity<Void> send(@PathVariable String text, @PathVariable int status) {
            work.local(() -> rabbit.convertAndSend(text));
            return ResponseEntity.status(status).build();
        }
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
    }

    @Test
    void onlySuccessfulCallsOfACommittedTransactionPublish() throws Exception {
        Map<?, ?> aborted = begin();
        call(aborted, "aborted", 200);
        decide(aborted, "abort", Map.of());
        Map<?, ?> committed = begin();
        call(committed, "failed", 400);
        call(committed, "first", 200);
        call(committed, "second", 200);
        assertThat(concordat.publishedMessages()).isEmpty();

        decide(committed, "commit", Map.of("calls", 2));

        await().untilAsserted(() -> assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .containsExactly("first", "second"));
    }

    private Map<?, ?> begin() {
        return coordinator().post().uri("/v1/transactions").retrieve().requiredBody(Map.class);
    }

    private void call(Map<?, ?> begun, String text, int status) throws Exception {
        FilterRegistrationBean<?> filter =
                context.getBean("concordatBranchContextFilter", FilterRegistrationBean.class);
        MockMvc mvc = MockMvcBuilders.webAppContextSetup(context)
                .addFilters(requireNonNull(filter.getFilter()))
                .build();
        mvc.perform(post("/messages/{text}/{status}", text, status)
                        .header("Concordat-Transaction", requireNonNull(begun.get("context"))))
                .andExpect(status().is(status));
    }

    private void decide(Map<?, ?> begun, String decision, Map<String, Integer> body) {
        coordinator()
                .post()
                .uri("/v1/transactions/{id}/{decision}", begun.get("transaction"), decision)
                .body(body)
                .retrieve()
                .toBodilessEntity();
    }

    private RestClient coordinator() {
        return RestClient.create(concordat.connectionDetails().getUrls().getFirst());
    }
}
