package dev.concordat.sample.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import dev.concordat.sample.database.SamplePostgres;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.client.RestClient;

/** Tests the responses of a bank with the test kit, which plays the caller and the coordinator. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = "concordat.propagation.accept-unsigned=true")
@ConcordatTest
@Tag("slow")
class BankApplicationTest {

    private static final String DATABASE_URL = SamplePostgres.shared().createDatabase("bank");
    private static final String HEADER = "Concordat-Transaction";

    @LocalServerPort
    private int port;

    @Autowired
    private ConcordatTester concordat;

    private RestClient client;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", () -> DATABASE_URL);
    }

    @BeforeEach
    void connect() {
        client = RestClient.builder()
                .baseUrl("http://127.0.0.1:" + port)
                .defaultStatusHandler(status -> true, (request, response) -> {})
                .build();
    }

    @Test
    void accountsOpenWithABalanceOf1000() {
        var body = client.get().uri("/accounts/100").retrieve().body(String.class);

        assertThat(body).isEqualTo("{\"account\":\"bank-a/100\",\"balance\":\"1000.00\"}");
    }

    @Test
    void entryIsPostedOnlyIfItsTransactionCommits() throws Exception {
        var entry = post("/accounts/50/entries")
                .contentType(MediaType.APPLICATION_JSON)
                .content("{\"amount\":\"5.00\"}");
        CallerTransaction aborted = concordat.begin();
        aborted.mvc().perform(entry).andExpect(status().isNoContent());
        aborted.abort();

        CallerTransaction committed = concordat.begin();
        committed.mvc().perform(entry).andExpect(status().isNoContent());
        committed.commit();

        assertThat(client.get().uri("/accounts/50").retrieve().body(String.class))
                .contains("1005.00");
    }

    @ParameterizedTest
    @CsvSource({"101", "0", "07", "seven", "99999999999"})
    void unknownAccountReturns404(String id) {
        assertProblem(
                client.get().uri("/accounts/" + id).retrieve().toEntity(ProblemDetail.class), 404, "account-unknown");
    }

    @ParameterizedTest
    @CsvSource({
        "1, -1000.01, 409, insufficient-funds",
        "101, 1.00, 404, account-unknown",
        "1, 0.00, 400, invalid-request",
        "1, 1e3, 400, invalid-request"
    })
    void rejectsEntriesThatCannotBePosted(int id, String amount, int status, String slug) {
        var response = client.post()
                .uri("/accounts/" + id + "/entries")
                .header(
                        HEADER,
                        "\"01ARZ3NDEKTSV4RRFFQ69G5FAV\";timeout=5000;branch=\"1\";prepare=on-request;rules=single-transaction")
                .contentType(MediaType.APPLICATION_JSON)
                .body("{\"amount\":\"" + amount + "\"}")
                .retrieve()
                .toEntity(ProblemDetail.class);

        assertProblem(response, status, slug);
    }

    @Test
    void entriesNeedAGlobalTransaction() {
        var response = client.post()
                .uri("/accounts/1/entries")
                .contentType(MediaType.APPLICATION_JSON)
                .body("{\"amount\":\"1.00\"}")
                .retrieve()
                .toEntity(ProblemDetail.class);

        assertProblem(response, 400, "invalid-request");
        assertThat(response.getBody())
                .isNotNull()
                .extracting(ProblemDetail::getDetail)
                .asString()
                .contains(HEADER);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"amount":1.00}                   | The field amount must be a JSON string
            {"amount":{"cents":1}}            | The field amount must be a JSON string
            {"amount":"1.00","note":"x"}      | The field note is unknown
            {"amount":"1.00","amount":"2.00"} | amount
            {"amount":"1.00"                  | line 1, column
            []                                | must be a JSON object
            """)
    void badRequestNamesTheField(String body, String detail) {
        var response = client.post()
                .uri("/accounts/1/entries")
                .header(
                        HEADER,
                        "\"01ARZ3NDEKTSV4RRFFQ69G5FAV\";timeout=5000;branch=\"1\";prepare=on-request;rules=single-transaction")
                .contentType(MediaType.APPLICATION_JSON)
                .body(body)
                .retrieve()
                .toEntity(ProblemDetail.class);

        assertProblem(response, 400, "invalid-request");
        assertThat(response.getBody())
                .isNotNull()
                .extracting(ProblemDetail::getDetail)
                .asString()
                .contains(detail);
    }

    private static void assertProblem(ResponseEntity<ProblemDetail> response, int status, String slug) {
        assertThat(response.getStatusCode().value()).isEqualTo(status);
        assertThat(response.getHeaders().getFirst(HttpHeaders.CONTENT_TYPE)).startsWith("application/problem+json");
        assertThat(response.getBody())
                .isNotNull()
                .extracting(ProblemDetail::getType)
                .hasToString("urn:concordat:problem:" + slug);
    }
}
