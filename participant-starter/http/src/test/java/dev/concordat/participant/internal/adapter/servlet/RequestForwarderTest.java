package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.ResponseGate;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Tests forwarding a call to the instance that holds its transaction, and the failures on the way. */
@Timeout(20)
class RequestForwarderTest {

    private static final TransactionHeader HEADER = new TransactionHeader(
                    TransactionId.of(1, new byte[10]), Duration.ofSeconds(10), new BranchId("2"))
            .withPrepare(PrepareMode.ON_REQUEST);

    private final MockHttpServletRequest request = new MockHttpServletRequest("POST", "/write/b");
    private final MockHttpServletResponse response = new MockHttpServletResponse();
    private CallParameters parameters = TestRules.PARAMETERS;
    private boolean holderIsAlive = true;
    private int queries;

    /** The holder's handling of a connection. */
    private interface SocketHandler {
        void on(Socket connection) throws IOException;
    }

    private HolderLocator heldAt(@Nullable URI base) {
        return new HolderLocator() {

            @Override
            public boolean isHeldLocally(TransactionId transaction) {
                return false;
            }

            @Override
            public Optional<Holder> findRemoteHolder(TransactionId transaction) {
                queries++;
                return holderIsAlive ? Optional.of(new Holder("i-7", base)) : Optional.empty();
            }

            @Override
            public Optional<Holder> findListedHolder(HolderList list) {
                return Optional.of(new Holder("i-7", base));
            }
        };
    }

    private String forwardTo(SocketHandler socketHandler) throws Exception {
        try (ServerSocket holder = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> received = CompletableFuture.supplyAsync(() -> {
                try (Socket connection = holder.accept()) {
                    byte[] head = new byte[4_096];
                    int length = connection.getInputStream().read(head);
                    socketHandler.on(connection);
                    return new String(head, 0, Math.max(0, length), StandardCharsets.ISO_8859_1);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            assertThat(forward(URI.create("http://127.0.0.1:" + holder.getLocalPort())))
                    .isTrue();
            return received.get(10, TimeUnit.SECONDS);
        }
    }

    private boolean forward(@Nullable URI base) throws IOException {
        return new RequestForwarder("i-8", heldAt(base), Signatures.NONE, null)
                .forwardOrReject(request, response, HEADER, parameters, ResponseGate.OPEN);
    }

    private static void write(Socket connection, String response) throws IOException {
        connection.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Test
    void holdersResponseIsReturnedUnchanged() throws Exception {
        String received = forwardTo(connection -> write(
                connection,
                "HTTP/1.1 201 Created\r\nContent-Length: 2\r\nX-Two: a\r\nX-Two: b\r\n"
                        + "Concordat-Branches: \"1\";participant=\"bank\";instance=\"i-7\"\r\n\r\nok"));

        assertThat(received).startsWith("POST /write/b HTTP/1.1").containsIgnoringCase("passed-on=\"i-8\"");
        assertThat(response.getStatus()).isEqualTo(201);
        assertThat(response.getContentAsString()).isEqualTo("ok");
        assertThat(response.getHeaders("X-Two")).containsExactly("a", "b");
        assertThat(response.getHeader(BranchesHeader.NAME)).contains("i-7");
    }

    @Test
    void callBypassesTheProxyOfTheJvm() throws Exception {
        request.setRequestURI("/proxied");
        ProxySelector previous = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI target) {
                return "/proxied".equals(target.getPath())
                        ? List.of(new Proxy(
                                Proxy.Type.HTTP,
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), ClosedPort.NUMBER)))
                        : previous.select(target);
            }

            @Override
            public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}
        });
        try {
            forwardTo(connection -> write(connection, "HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n"));
        } finally {
            ProxySelector.setDefault(previous);
        }

        assertThat(response.getStatus()).isEqualTo(201);
    }

    @Test
    void lostResponseDoesNotClaimThatNothingWasDone() throws Exception {
        forwardTo(connection -> {});

        assertThat(response.getStatus()).isEqualTo(502);
        assertThat(response.getHeader(BranchesHeader.NAME))
                .as("so that its caller takes the call for lost")
                .isNull();
    }

    @Test
    void unreachableHolderHasDoneNothing() throws IOException {
        int closedPort;
        try (ServerSocket closed = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            closedPort = closed.getLocalPort();
        }

        assertThat(forward(URI.create("http://127.0.0.1:" + closedPort))).isTrue();

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getHeader(BranchesHeader.NAME)).isEmpty();
    }

    @Test
    void requestThatCannotBeForwardedHasDoneNothing() throws IOException {
        request.setQueryString("broken=%");

        assertThat(forward(URI.create(ClosedPort.URL))).isTrue();

        assertThat(response.getStatus()).isEqualTo(409);
        assertThat(response.getHeader(BranchesHeader.NAME)).isEmpty();
    }

    @Test
    void onReturnCallLooksUpNoHolder() throws IOException {
        TransactionHeader plain = HEADER.withPrepare(PrepareMode.ON_RETURN);

        assertThat(new RequestForwarder("i-8", heldAt(null), Signatures.NONE, null)
                        .forwardOrReject(request, response, plain, TestRules.PARAMETERS, ResponseGate.OPEN))
                .isFalse();
    }

    @Nested
    class WithAListedHolder {

        WithAListedHolder() {
            parameters = new CallParameters(true, null, new HolderList(List.of("bank/i-7"), true), null);
        }

        @Test
        void forwardsTheCallAndItsListWithoutAQuery() throws Exception {
            String received = forwardTo(connection -> write(connection, "HTTP/1.1 204 No Content\r\n\r\n"));

            assertThat(received).contains(";held-by=\"bank/i-7\";serial");
            assertThat(response.getStatus()).isEqualTo(204);
            assertThat(queries).isZero();
        }

        @Test
        void stoppedHolderIsAnOverload() throws IOException {
            holderIsAlive = false;

            assertThat(forward(URI.create(ClosedPort.URL))).isTrue();

            assertThat(response.getStatus()).isEqualTo(503);
            assertThat(response.getContentAsString()).contains("overloaded", "has stopped");
            assertThat(response.getHeader(BranchesHeader.NAME)).isEmpty();
        }

        @Test
        void runningHolderThatIsUnreachableIsReported() throws IOException {
            assertThat(forward(URI.create(ClosedPort.URL))).isTrue();

            assertThat(response.getStatus()).isEqualTo(409);
            assertThat(response.getContentAsString()).contains("held-elsewhere");
        }

        @Test
        void databaseDecidesIfTheHolderHasNoUrl() throws IOException {
            holderIsAlive = false;

            assertThat(forward(null)).isFalse();
            assertThat(queries).isOne();
        }

        /** A restarted instance may have the holder's URL. */
        @Test
        void databaseDecidesIfTheCallWasAlreadyForwarded() throws IOException {
            holderIsAlive = false;
            TransactionHeader forwarded = HEADER.passedOn("i-9", HEADER.timeLeft());

            assertThat(new RequestForwarder("i-8", heldAt(URI.create(ClosedPort.URL)), Signatures.NONE, null)
                            .forwardOrReject(request, response, forwarded, parameters, ResponseGate.OPEN))
                    .isFalse();
            assertThat(queries).isOne();
        }
    }
}
