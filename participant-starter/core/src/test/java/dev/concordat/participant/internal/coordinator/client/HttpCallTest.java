package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commits on a kept-alive connection, which the caller's own thread sends. */
@Isolated("sets the JVM's proxy selector")
@Timeout(60)
class HttpCallTest {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final TransactionId ID = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");
    private static final String COMMITTED = "HTTP/1.1 200 \r\nContent-Length: 22\r\n\r\n{\"status\":\"committed\"}";
    private static final TestCa CA = TestCa.named("coordinators");

    private final SocketServer node = new SocketServer();
    private final ProxySelector proxies = ProxySelector.getDefault();
    private Thread caller = Thread.currentThread();
    private Socket socket = new Socket();

    HttpCallTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        ProxySelector.setDefault(proxies);
        node.close();
    }

    private static CoordinatorClient client(Duration hedgeAfter, URI... urls) {
        SSLContext tls = TlsIdentity.anonymousSslContext(CA);
        return TestClients.of(
                new CoordinatorSettings(NodeSource.of(List.of(urls)), null, LONG, LONG, hedgeAfter, () -> tls, true));
    }

    private URI url(boolean tls) {
        return tls ? URI.create("https://127.0.0.1:" + node.url().getPort()) : node.url();
    }

    private CoordinatorClient connected(boolean tls, CoordinatorClient client) throws Exception {
        FutureTask<CommitReply> first = commit(client, LONG);
        socket = node.accept();
        if (tls) {
            node.startTls(CA.issue("n1").sslContext(CA));
        }
        respondTo(first);
        return client;
    }

    private String respondTo(FutureTask<CommitReply> commit) throws Exception {
        String request = node.readRequest();
        node.write(COMMITTED);
        assertThat(commit.get()).isEqualTo(new CommitReply.Committed(true));
        return request;
    }

    private FutureTask<CommitReply> commit(CoordinatorClient client, Duration budget) {
        return start(() -> client.commit(ID, List.of(), budget, budget, true, null));
    }

    private FutureTask<CommitReply> start(Callable<CommitReply> call) {
        FutureTask<CommitReply> task = new FutureTask<>(call);
        caller = new Thread(task);
        caller.start();
        return task;
    }

    @Test
    void retryUsesANewConnectionAfterTheNodeWasUnavailable() throws Exception {
        FutureTask<CommitReply> commit = commit(connected(false, client(LONG, node.url())), LONG);
        String problem = "{\"type\":\"/concordat/problems/unavailable\"}";

        node.readRequest();
        node.write("HTTP/1.1 503 \r\nContent-Type: application/problem+json\r\nContent-Length: " + problem.length()
                + "\r\n\r\n" + problem);

        assertThat(socket.getInputStream().read()).isEqualTo(-1);
        node.accept();
        respondTo(commit);
    }

    /** Every later attempt fails to connect, which alone would mean that nothing was decided (S23). */
    @ParameterizedTest
    @CsvSource({"false, false, 0", "false, true, 0", "false, false, 45", "true, false, 0"})
    void outcomeIsUnknownIfTheNodeDiesAfterReceivingTheCommit(boolean tls, boolean reset, int bytesSent)
            throws Exception {
        FutureTask<CommitReply> commit = commit(connected(tls, client(LONG, url(tls))), Duration.ofMillis(600));

        node.readRequest();
        node.write(COMMITTED.substring(0, bytesSent));
        socket.setSoLinger(reset, 0);
        node.stopListening();
        socket.close();

        assertThat(commit.get()).isInstanceOf(CommitReply.Unknown.class);
    }

    @Test
    void nextNodeReportsTheCommitOfOneThatDied() throws Exception {
        try (StubCoordinator next = new StubCoordinator()) {
            FutureTask<CommitReply> commit =
                    commit(connected(false, client(LONG, node.url(), URI.create(next.url()))), LONG);

            node.readRequest();
            node.close();

            assertThat(commit.get()).isInstanceOf(CommitReply.Committed.class);
        }
    }

    @Test
    void nothingIsDecidedIfTheNodeDiedWhileTheConnectionWasIdle() throws Exception {
        CoordinatorClient client = connected(false, client(LONG, node.url()));

        node.close();

        assertThat(client.commit(ID, List.of(), LONG, Duration.ZERO, true, null))
                .isInstanceOf(CommitReply.NothingDecided.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callerReadsTheResponseItselfUntilItIsInterrupted(boolean tls) throws Exception {
        FutureTask<CommitReply> commit = commit(connected(tls, client(LONG, url(tls))), LONG);
        node.readRequest();
        assertThat(caller.getStackTrace())
                .extracting(StackTraceElement::getClassName)
                .contains(HttpCall.class.getName());

        caller.interrupt();

        assertThat(commit.get().toString()).contains("unknown", "interrupted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stalledResponseIsHedgedAndStillReceived(boolean tls) throws Exception {
        try (StubCoordinator next = new StubCoordinator()) {
            next.respondWith(StubCoordinator::refusing);
            CoordinatorClient client = connected(tls, client(Duration.ofMillis(100), url(tls), URI.create(next.url())));
            int before = next.requests().size();
            FutureTask<CommitReply> commit = commit(client, LONG);
            node.readRequest();

            node.write(COMMITTED.substring(0, 20));
            await().atMost(LONG).until(() -> next.requests().size() > before);
            node.write(COMMITTED.substring(20));

            assertThat(commit.get()).isInstanceOf(CommitReply.Committed.class);
        }
    }

    @Test
    void finisherAnnouncesItsChannelInsteadOfWaiting() throws Exception {
        CoordinatorClient client = connected(false, client(LONG, node.url()));

        assertThat(respondTo(start(() -> client.commit(ID, List.of(), LONG, LONG, false, "i-1"))))
                .contains("Concordat-Finishes: i-1", "Prefer: return=minimal")
                .doesNotContain("Concordat-Await");
        assertThat(respondTo(commit(client, LONG))).contains("Concordat-Await").doesNotContain("Concordat-Finishes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void usesTheProxyOfTheJvm(boolean tls) throws Exception {
        ProxySelector.setDefault(new OwnProxy());
        FutureTask<CommitReply> commit = commit(client(LONG, url(tls)), LONG);

        node.accept();
        if (tls) {
            assertThat(node.readRequest()).startsWith("CONNECT " + node.url().getAuthority() + " HTTP/1.1");
            node.write("HTTP/1.1 200 OK\r\n\r\n");
            node.startTls(CA.issue("n1").sslContext(CA));
        }

        assertThat(respondTo(commit)).startsWith("POST " + (tls ? "" : node.url()) + "/v1/transactions/");
    }

    /** Makes the node its own proxy. Background threads of other tests still connect directly. */
    private final class OwnProxy extends ProxySelector {
        @Override
        public List<Proxy> select(URI uri) {
            int port = node.url().getPort();
            return List.of(
                    uri.getPort() == port
                            ? new Proxy(Proxy.Type.HTTP, new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                            : Proxy.NO_PROXY);
        }

        @Override
        public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
    }

    @Test
    void rejectsALineBreakInAHeaderWithoutShowingItsValue() {
        assertThatThrownBy(() -> new NodeRequest(
                        Endpoint.of(node.url()), "GET", node.url(), Map.of("Authorization", "secret\n"), "", LONG))
                .hasMessageContaining("Authorization")
                .hasMessageNotContaining("secret");
    }

    private HttpCall call(URI url, String body, Duration timeout) {
        SSLContext tls = TlsIdentity.anonymousSslContext(CA);
        CoordinatorSettings settings =
                new CoordinatorSettings(NodeSource.of(List.of(url)), null, LONG, LONG, LONG, () -> tls, true);
        Endpoint endpoint = Endpoint.of(url);
        return new HttpCall(
                new NodeConnections(
                        settings, new ClientThreads(), new NodeResolver(InetAddress::getAllByName, System::nanoTime)),
                new NodeRequest(endpoint, "POST", endpoint.uri("/"), Map.of(), body, timeout));
    }

    @Test
    void refusedConnectionExplainsHowToStartACoordinator() {
        HttpCall call = call(URI.create(ClosedPort.URL), "", LONG);

        assertThat(call.resultOf(catchThrowable(call::finish)))
                .isInstanceOfSatisfying(
                        RequestResult.NotDelivered.class,
                        result -> assertThat(result.detail())
                                .contains(ClosedPort.URL, "java -jar concordat-coordinator.jar"));
    }

    /** The body exceeds the socket buffers of loopback. */
    @Test
    void timeoutEndsAWriteThatTheNodeDoesNotRead() {
        HttpCall call = call(node.url(), "x".repeat(8 << 20), Duration.ofMillis(500));

        assertThatThrownBy(call::finish).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void connectsToAnIpv6LiteralWithTls() throws Exception {
        FutureTask<CommitReply> commit = commit(
                client(
                        LONG,
                        URI.create("https://[::ffff:127.0.0.1]:" + node.url().getPort())),
                LONG);

        node.accept();
        node.startTls(CA.issue("n1").sslContext(CA));

        assertThat(respondTo(commit)).contains("Host: [::ffff:127.0.0.1]:");
    }

    @Test
    void reportsWhyTheProxyRefusedTheTunnel() throws Exception {
        ProxySelector.setDefault(new OwnProxy());
        FutureTask<CommitReply> commit =
                start(() -> client(LONG, url(true)).commit(ID, List.of(), LONG, Duration.ZERO, true, null));

        node.accept();
        node.readRequest();
        node.write("HTTP/1.1 407 \r\n\r\n");

        assertThat(commit.get())
                .isInstanceOf(CommitReply.NothingDecided.class)
                .asString()
                .contains("the proxy returned 407");
    }
}
