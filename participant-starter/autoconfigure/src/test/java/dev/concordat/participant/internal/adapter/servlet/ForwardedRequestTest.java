package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseEntry;
import dev.concordat.participant.internal.jdbc.datasource.JdbcHolderLocator;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.ResponseGate;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Tests which calls are forwarded, and which of their parts reach the instance that holds their local transaction. */
@Timeout(20)
class ForwardedRequestTest {

    private static final TransactionHeader HEADER = new TransactionHeader(
                    TransactionId.of(1, new byte[10]), Duration.ofSeconds(10), new BranchId("2"))
            .withPrepare(PrepareMode.ON_REQUEST);

    private final MockHttpServletResponse response = new MockHttpServletResponse();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<HolderLocator.Holder> reached = new ArrayList<>();
    private final HttpServer holder;
    private boolean here;

    ForwardedRequestTest() throws IOException {
        holder = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        holder.createContext("/", exchange -> {
            try (exchange) {
                byte[] body = exchange.getRequestBody().readAllBytes();
                received.add(exchange.getRequestURI() + " length="
                        + exchange.getRequestHeaders().getFirst("Content-Length") + " chunked="
                        + exchange.getRequestHeaders().containsKey("Transfer-Encoding") + " many="
                        + exchange.getRequestHeaders().get("X-Many") + " te="
                        + exchange.getRequestHeaders().get("TE") + " pseudo="
                        + exchange.getRequestHeaders().containsKey(":path") + " body="
                        + new String(body, StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        holder.start();
    }

    @AfterEach
    void stop() {
        Thread.interrupted();
        holder.stop(0);
    }

    private boolean forward(MockHttpServletRequest request, TransactionHeader header, @Nullable URI base)
            throws IOException {
        HolderLocator holderLocator = new HolderLocator() {

            @Override
            public boolean isHeldLocally(TransactionId transaction) {
                return here;
            }

            @Override
            public Optional<Holder> findRemoteHolder(TransactionId transaction) {
                return Optional.of(new Holder("i-7", base));
            }

            @Override
            public void markReachable(Holder answering) {
                reached.add(answering);
            }
        };
        return new RequestForwarder("i-8", holderLocator, Signatures.NONE, null)
                .forwardOrReject(request, response, header, TestRules.PARAMETERS, ResponseGate.OPEN);
    }

    private String receivedFor(MockHttpServletRequest request) throws IOException {
        assertThat(forward(request, HEADER, base())).isTrue();
        return received.get(0);
    }

    private URI base() {
        return URI.create("http://127.0.0.1:" + holder.getAddress().getPort());
    }

    private static MockHttpServletRequest request() {
        return new MockHttpServletRequest("POST", "/write/b");
    }

    /** Creates a request whose length is not known in advance, as with chunked encoding or HTTP/2. */
    private static MockHttpServletRequest ofUnknownLength(String body) {
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/write/b") {
            @Override
            public long getContentLengthLong() {
                return -1;
            }
        };
        request.setContent(body.getBytes(StandardCharsets.UTF_8));
        return request;
    }

    @Test
    void bodyOfKnownLengthKeepsItsLength() throws IOException {
        MockHttpServletRequest request = request();
        request.setContent("four".getBytes(StandardCharsets.UTF_8));

        assertThat(receivedFor(request)).contains("length=4 chunked=false").endsWith("body=four");
    }

    @Test
    void chunkedBodyIsForwardedInChunks() throws IOException {
        MockHttpServletRequest request = ofUnknownLength("four");
        request.addHeader("Transfer-Encoding", "chunked");

        assertThat(receivedFor(request)).contains("chunked=true").endsWith("body=four");
    }

    @Test
    void http2BodyNeedsNoDeclaredLength() throws IOException {
        MockHttpServletRequest request = ofUnknownLength("four");
        request.setProtocol("HTTP/2.0");

        assertThat(receivedFor(request)).contains("chunked=true").endsWith("body=four");
    }

    @Test
    void http1RequestWithoutLengthOrChunksHasNoBody() throws IOException {
        assertThat(receivedFor(ofUnknownLength("four")))
                .contains("chunked=false")
                .endsWith("body=");
    }

    @Test
    void emptyChunkedBodyCountsAsNoBody() throws IOException {
        MockHttpServletRequest request = ofUnknownLength("");
        request.addHeader("Transfer-Encoding", "chunked");

        assertThat(receivedFor(request)).contains("chunked=false").endsWith("body=");
    }

    @Test
    void aLengthOfZeroIsNoBody() throws IOException {
        MockHttpServletRequest request = request();
        request.setContent(new byte[0]);
        request.addHeader("Transfer-Encoding", "chunked");

        assertThat(receivedFor(request)).contains("chunked=false").endsWith("body=");
    }

    @Test
    void forwardsQueryAndHeadersExceptHopByHopHeaders() throws IOException {
        MockHttpServletRequest request = request();
        request.setQueryString("a=1&b=2");
        request.addHeader("X-Many", "one");
        request.addHeader("X-Many", "two");
        request.addHeader("TE", "trailers");

        assertThat(receivedFor(request))
                .startsWith("/write/b?a=1&b=2 ")
                .contains("many=[one, two]")
                .contains("te=null");
        assertThat(reached).containsExactly(new HolderLocator.Holder("i-7", base()));
    }

    @Test
    void pseudoHeadersAreNotForwarded() throws IOException {
        MockHttpServletRequest request = request();
        request.addHeader(":path", "/write/b");

        assertThat(receivedFor(request)).contains("pseudo=false");
        assertThat(response.getStatus()).isEqualTo(200);
    }

    @Test
    void conversationReachesEachOfAHundredInstancesInOneHop() throws IOException {
        Map<String, String> instances = new LinkedHashMap<>();
        for (int i = 100; i > 0; i--) {
            instances.put("i-" + i, base() + "/i-" + i + HolderLocator.URL_SUFFIX);
        }
        CoordinatorClient coordinators = mock(CoordinatorClient.class, RETURNS_DEEP_STUBS);
        when(coordinators.participants().instances(any(), any())).thenReturn(instances);
        ParticipatingDatabase database = mock(ParticipatingDatabase.class, RETURNS_DEEP_STUBS);
        DataSourceRegistry dataSources = mock();
        when(dataSources.entries()).thenReturn(List.of(new DatabaseEntry(mock(), database, mock(), mock())));
        RequestForwarder forwarder = new RequestForwarder(
                "i-0",
                new JdbcHolderLocator(new ParticipantName("bank"), () -> dataSources, () -> coordinators),
                Signatures.NONE,
                null);

        for (String instance : instances.keySet()) {
            when(database.resource().findRemoteHolder(HEADER.transaction())).thenReturn(Optional.of(instance));
            received.clear();

            assertThat(forwarder.forwardOrReject(
                            request(), new MockHttpServletResponse(), HEADER, TestRules.PARAMETERS, ResponseGate.OPEN))
                    .isTrue();

            assertThat(received).singleElement().asString().startsWith("/" + instance + "/write/b ");
        }
    }

    @Test
    void locallyHeldTransactionIsHandledLocally() throws IOException {
        here = true;

        assertThat(forward(request(), HEADER, base())).isFalse();
        assertThat(received).isEmpty();
    }

    @Test
    void forwardedCallIsNotForwardedAgain() throws IOException {
        assertThat(forward(request(), HEADER.passedOn("i-9", Duration.ofSeconds(1)), base()))
                .isTrue();

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getContentAsString()).contains("instance i-9 has already forwarded this call");
        assertThat(received).isEmpty();
    }

    @Test
    void holderWithAnUnknownUrlIsNotCalled() throws IOException {
        assertThat(forward(request(), HEADER, null)).isTrue();

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getContentAsString()).contains("no coordinator returned its URL");
    }

    @Test
    void webSocketIsNotForwarded() throws IOException {
        MockHttpServletRequest request = request();
        request.addHeader("Upgrade", "WebSocket");

        assertThat(forward(request, HEADER, base())).isTrue();

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getContentAsString()).contains("a WebSocket cannot be forwarded");
        assertThat(received).isEmpty();
    }

    @Test
    void interruptWhileForwardingStaysSet() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> forward(request(), HEADER, base()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("interrupted while forwarding a call");
        assertThat(Thread.interrupted()).isTrue();
    }
}
