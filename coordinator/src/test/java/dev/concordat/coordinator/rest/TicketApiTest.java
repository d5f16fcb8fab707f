package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.fuzz.RawHttp;
import dev.concordat.protocol.internal.TicketContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the requests of a plain REST caller, and those that services send for it. */
@SequentialApplicationTests
class TicketApiTest {

    private static final int RATE_LIMIT = 200;
    private static final String HELD =
            "'branches':[{'branch':'c1','participant':'bank','instance':'i-1'}],'receipts':'\\'c1\\';sum=\\'0000000000000007\\''";

    @TempDir
    static Path directory;

    private static RunningNode node;

    private TicketContext context;

    @BeforeAll
    static void start() {
        node = RunningNode.start(directory, "--concordat.security.rate-limit=" + RATE_LIMIT);
    }

    @BeforeEach
    void begin() {
        context = TicketContext.parse(
                node.post("/v1/transactions", "{\"name\":\"pay\"}").text("context"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void checkReturnsWhatAStarterWouldSendAndLogsNothing() {
        report("c1", HELD);
        node.put(path("/locks"), "{\"names\":[\"a\"],\"participant\":\"bank\"}");
        String before = node.get(path("")).response().body();

        RunningNode.Response checked = check(context.ticket());

        assertThat(checked.text("name")).isEqualTo("pay");
        assertThat(checked.text("locked")).isEqualTo("true");
        assertThat(checked.json().path("holders")).hasToString("[\"bank\"]");
        assertThat(Duration.parse(checked.text("timeLeft"))).isPositive().isLessThanOrEqualTo(Duration.ofMinutes(1));
        assertThat(node.get(path("")).response().body()).isEqualTo(before);
    }

    @Test
    void onlyTheBeginShowsTheTicket() throws IOException {
        report("c1", HELD);

        assertThat(node.get(path("")).response().body()).contains("c1 to bank").doesNotContain(context.ticket());
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains(context.ticket()))
                        .as(file.toString())
                        .isFalse();
            }
        }
    }

    @Test
    void idAloneNeitherJoinsNorVetoes() {
        String other = TicketContext.newTicket();
        String veto = "{'ticket':'" + other + "','call':'c1','participant':'bank','veto':'no'}";

        assertThat(List.of(check(other), post("/calls", veto), post("/uncounted", veto)))
                .map(RunningNode.Response::slug)
                .containsOnly("invalid-ticket");
        assertThat(post("/commit", "{'calls':0}").text("status")).isEqualTo("committed");
    }

    @Test
    @Tag("slow")
    void checksDoNotUseUpTheRateLimit() {
        assertThat(IntStream.range(0, 4 * RATE_LIMIT)
                        .parallel()
                        .mapToObj(number -> check(TicketContext.newTicket()).status()))
                .containsOnly(403);
        assertThat(post("/commit", "{'calls':0}").status()).isEqualTo(200);
    }

    @Test
    void commitNeedsTheCountAndKeepsIt() {
        assertThat(List.of(report("c1", "'branches':[]"), report("c1", "'branches':[]")))
                .map(RunningNode.Response::status)
                .containsOnly(204);

        RunningNode.Response uncounted = post("/commit", "{}");
        assertThat(uncounted.status()).isEqualTo(400);
        assertThat(uncounted.text("detail")).contains("nothing was decided", "{\"calls\": n}");
        assertThat(post("/commit", "{'calls':1}").text("status")).isEqualTo("committed");
        assertThat(List.of(post("/commit", "{'calls':2}"), check(context.ticket()), report("c2", HELD)))
                .map(RunningNode.Response::slug)
                .containsOnly("transaction-committed");
    }

    @Test
    void wrongCountDoesNotClaimThatNothingTookEffect() {
        RunningNode.Response aborted = post("/commit", "{'calls':1}");

        assertThat(aborted.slug()).isEqualTo("transaction-aborted");
        assertThat(aborted.text("detail"))
                .startsWith("call-count: the commit expects 1 call, but the services have reported 0")
                .contains("lacks the starter", "lacked the header", "cache", "has committed on its own");
        assertThat(List.of(aborted, post("/commit", "{'calls':0}"), post("/commit", "{}"), check(context.ticket())))
                .allSatisfy(response -> assertThat(response.text("detail"))
                        .contains("its writes")
                        .doesNotContainIgnoringCase("none of its", "rolled back", "repeat", "new transaction"));
    }

    @Test
    void repeatIsAdvisedOnlyIfEveryCountedCallHasParticipated() {
        report("c1", "'branches':[]");
        post("/abort", "{}");

        assertThat(post("/commit", "{'calls':1}").text("detail")).contains("rolled back", "repeat them");
        assertThat(post("/commit", "{'calls':2}").text("detail"))
                .contains("keeps its writes")
                .doesNotContain("rolled back", "repeat");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/x-www-form-urlencoded",
                "text/plain;charset=UTF-8",
                "multipart/form-data; boundary=x",
                "application/json; charset=ISO-8859-1",
                "*/*",
                "false",
                ""
            })
    void emptyBodyMayHaveAnyMediaType(String type) throws IOException {
        for (String body :
                List.of("\r\n", "Content-Length: 0\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n")) {
            String rest = "Content-Type: " + type + "\r\n" + body;

            assertThat(postRaw("/v1/transactions", rest).status()).as(body).isEqualTo(201);
            assertThat(postRaw(path("/abort"), rest).status()).as(body).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", " null\r\n"})
    void jsonNullCountsAsNoBody(String body) throws IOException {
        String rest = "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;

        assertThat(postRaw("/v1/transactions", rest).status()).isEqualTo(201);
        assertThat(postRaw(path("/abort"), rest).status()).isEqualTo(200);
        assertThat(postRaw(path("/commit"), rest).status()).isEqualTo(409);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"", "%22", "'"})
    void idInQuotesIsRejectedWithTheCause(String quote) throws IOException {
        RawHttp.Response response =
                postRaw("/v1/transactions/" + quote + context.transaction() + quote + "/abort", "\r\n");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("quotes", "jq -r");
    }

    @Test
    void vetoAbortsAndOnlyTheOwnerLearnsItsCauseLater() {
        assertThat(report("c1", "'veto':'no funds'").text("detail")).contains("bank", "no funds");

        assertThat(post("/commit", "{'calls':0}").text("detail")).contains("no funds");
        assertThat(check(context.ticket()).text("detail"))
                .contains("vote-refused")
                .doesNotContain("no funds");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'branches':[{'branch':'c1','participant':'bank','instance':'i-1'}]",
                "'branches':[{'branch':'c10','participant':'bank','vote':'prepared'}]",
                "'branches':[{'branch':'c1','participant':'bank'}]",
                "'branches':[{'branch':'c1','participant':'bank','vote':'prepared','callback':'http://127.0.0.1:1'}]",
                "'receipts':'7'"
            })
    void rejectsAReportThatCouldCommitUncheckedWork(String fields) {
        assertThat(report("c1", fields).slug()).isEqualTo("invalid-request");
        assertThat(post("/commit", "{'calls':0}").status()).isEqualTo(200);
    }

    @Test
    void sagaHasNoContext() {
        RunningNode.Response saga = node.post("/v1/sagas", "{}");

        assertThat(saga.json().has("context")).isFalse();
        assertThat(node.post("/v1/transactions/" + saga.text("transaction") + "/commit", "{\"calls\":0}")
                        .text("detail"))
                .contains("Nothing was decided");
    }

    private RunningNode.Response check(String ticket) {
        return post("/ticket", "{'ticket':'" + ticket + "'}");
    }

    private RunningNode.Response report(String call, String fields) {
        return post(
                "/calls",
                "{'ticket':'%s','call':'%s','participant':'bank',%s}".formatted(context.ticket(), call, fields));
    }

    private RunningNode.Response post(String request, String body) {
        return node.post(path(request), body.replace('\'', '"'));
    }

    private static RawHttp.Response postRaw(String path, String rest) throws IOException {
        String request = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + rest;
        return new RawHttp(node.port()).exchange(request.getBytes(StandardCharsets.US_ASCII));
    }

    private String path(String request) {
        return "/v1/transactions/" + context.transaction() + request;
    }
}
