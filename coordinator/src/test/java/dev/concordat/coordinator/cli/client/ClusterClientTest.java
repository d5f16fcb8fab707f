package dev.concordat.coordinator.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterClientTest {

    private static final TransactionId ID = new TransactionId("01M7Z66XP0TCR9DVA21MSKNSQF");
    private static final String VIEW = """
        {"transaction":"01M7Z66XP0TCR9DVA21MSKNSQF","status":"committing","decision":"commit",
         "createdAt":"2026-11-21T13:54:48Z","decidedAt":"2026-11-21T13:54:49Z","branches":[{"branch":"1",
         "participant":"bank-a","vote":"prepared","state":"prepared","attempts":1}],"timeline":[],"new":1}\
        """;

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());

    /** A node's response. */
    private record StubResponse(int status, String body) {}

    private static StubResponse problem(int status, String slug) {
        return new StubResponse(status, "{\"type\":\"/concordat/problems/" + slug + "\",\"status\":" + status + "}");
    }

    private URI node(StubResponse... replies) {
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> respond(exchange, replies));
            server.start();
            servers.add(server);
            return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sends the replies in order, and repeats the last one indefinitely. */
    private void respond(HttpExchange exchange, StubResponse... replies) throws IOException {
        long before = requests.size();
        requests.add(
                exchange.getRequestURI() + " " + exchange.getRequestHeaders().getFirst("Authorization"));
        StubResponse stubResponse = replies[(int) Math.min(before, replies.length - 1)];
        byte[] body = stubResponse.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(stubResponse.status(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    private static TransactionReader with(@Nullable String token, URI... urls) {
        return new TransactionReader(new ClusterClient(List.of(urls), token));
    }

    @Test
    void readsATransactionWithFieldsOfANewerVersion() {
        assertThat(with(null, node(new StubResponse(200, VIEW))).transaction(ID))
                .satisfies(response -> {
                    assertThat(response.isProblem()).isFalse();
                    assertThat(TransactionReader.view(response.body()).decision())
                            .isEqualTo("commit");
                    assertThat(TransactionReader.view(response.body()).branches())
                            .singleElement()
                            .satisfies(branch -> assertThat(branch.state()).isEqualTo("prepared"));
                });
    }

    @Test
    void returnsTheProblemForAnUnknownTransaction() {
        for (StubResponse stubResponse : List.of(
                problem(404, "transaction-unknown"),
                problem(410, "outcome-forgotten"),
                problem(400, "id-from-the-future"))) {
            CoordinatorResponse response = with(null, node(stubResponse)).transaction(ID);
            assertThat(response.isProblem()).isTrue();
            assertThat(stubResponse.body()).contains("/concordat/problems/" + response.slug() + "\"");
            requests.clear();
        }
    }

    @Test
    void failsOverToTheNextNode() {
        URI dead = URI.create(ClosedPort.URL + "/");
        TransactionReader coordinators =
                with(null, dead, node(problem(503, "unavailable")), node(problem(404, "transaction-unknown")));

        assertThat(coordinators.transaction(ID).slug()).isEqualTo("transaction-unknown");
        int calls = requests.size();
        assertThat(coordinators.transaction(ID).slug()).isEqualTo("transaction-unknown");
        assertThat(requests).as("the one that answered is asked first").hasSize(calls + 1);
    }

    @Test
    void notFoundFromAnotherServiceDoesNotMeanUnknownTransaction() {
        assertThatThrownBy(() -> with(null, node(new StubResponse(404, "{}"))).transaction(ID))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining("No coordinator answers");
        assertThatThrownBy(
                        () -> with(null, node(new StubResponse(200, "<html>"))).transaction(ID))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining("not JSON");
    }

    @Test
    void rejectsAnUnreadableView() {
        assertThatThrownBy(() -> with(null, node(new StubResponse(200, "{\"transaction\":\"x\"}")))
                        .transaction(ID))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining("cannot be read");
    }

    @Test
    void sendsTheTokenButNeverPrintsIt() {
        URI node = node(new StubResponse(200, VIEW));
        with("s3cret", node).transaction(ID);
        assertThat(requests).singleElement().asString().endsWith(" Bearer s3cret");

        assertThatThrownBy(() ->
                        with("s3cret", node(problem(401, "unauthenticated"))).transaction(ID))
                .hasMessageContaining("another token")
                .hasMessageContaining("CONCORDAT_TOKEN")
                .satisfies(failure -> assertThat(failure.getMessage()).doesNotContain("s3cret"));
        assertThatThrownBy(
                        () -> with(null, node(problem(401, "unauthenticated"))).transaction(ID))
                .hasMessageContaining("wants a token");
    }

    @Test
    void rejectsMalformedIdentifiersInAResponse() {
        for (String malformed : List.of(
                VIEW.replace("01M7Z66XP0TCR9DVA21MSKNSQF", "$(reboot)"),
                VIEW.replace("01M7Z66XP0TCR9DVA21MSKNSQF", "01M7Z66XP0TCR9DVA21MSKNSQG"),
                VIEW.replace("\"branch\":\"1\"", "\"branch\":\"1;reboot\""),
                VIEW.replace("bank-a", "bank a"))) {
            assertThatThrownBy(() ->
                            with(null, node(new StubResponse(200, malformed))).transaction(ID))
                    .isInstanceOf(ClientFailure.class)
                    .hasMessageContaining("cannot be read");
            requests.clear();
        }
    }

    @Test
    void readsCommittedTransactionsBackToTheRequestedTime() {
        String page = "{\"items\":[" + VIEW + "],\"next\":\"01M7Z66XP0TCR9DVA21MSKNSQF\"}";
        StubResponse nothing = new StubResponse(200, "{\"items\":[]}");
        URI node = node(nothing, nothing, new StubResponse(200, page));

        var listing = with(null, node).decided(ID.createdAt().plusMillis(1));

        assertThat(listing.views()).isEmpty();
        assertThat(listing.truncated()).isFalse();
        assertThat(requests).hasSize(3);
    }

    @Test
    void truncatesAnEndlessList() {
        String page = "{\"items\":[" + VIEW + "],\"next\":\"01M7Z66XP0TCR9DVA21MSKNSQF\"}";
        StubResponse nothing = new StubResponse(200, "{\"items\":[]}");

        var listing =
                with(null, node(nothing, nothing, new StubResponse(200, page))).decided(ID.createdAt());

        assertThat(listing.views()).hasSize(TransactionReader.MAX_COMMITTED / 500);
        assertThat(listing.truncated()).isTrue();
    }

    @Test
    void readsDecidedTransactionsPageByPage() {
        String page = "{\"items\":[" + VIEW + "],\"next\":\"01M7Z66XP0TCR9DVA21MSKNSQF\"}";
        String last = "{\"items\":[" + VIEW + "]}";
        URI node =
                node(new StubResponse(200, page), new StubResponse(200, last), new StubResponse(200, "{\"items\":[]}"));

        var listing = with(null, node).decided(ID.createdAt());

        assertThat(listing.views()).hasSize(2);
        assertThat(listing.truncated()).isFalse();
        assertThat(requests)
                .containsExactly(
                        "/v1/transactions?limit=500&status=committing null",
                        "/v1/transactions?limit=500&status=committing&after=01M7Z66XP0TCR9DVA21MSKNSQF null",
                        "/v1/transactions?limit=500&status=aborting null",
                        "/v1/transactions?limit=500&status=committed null");
    }

    @Test
    void rejectedListingIsNotAnEmptyOne() {
        assertThatThrownBy(with(null, node(problem(400, "invalid-request")))::undelivered)
                .isInstanceOf(ClientFailure.class);
    }
}
