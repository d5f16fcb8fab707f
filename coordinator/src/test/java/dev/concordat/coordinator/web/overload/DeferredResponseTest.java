package dev.concordat.coordinator.web.overload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.web.overload.DeferredResponse.Content;
import io.netty.pkitesting.CertificateBuilder;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.SocketFactory;
import org.apache.tomcat.util.threads.VirtualThreadExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.Ssl;

/** Tests deferred responses on a real Tomcat, without and with TLS. */
@ResourceLock("applications")
@ParameterizedClass
@ValueSource(booleans = {false, true})
class DeferredResponseTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String POLL = "GET /poll HTTP/1.1\r\nHost: localhost\r\n\r\n";
    private static final String LAST = "GET /plain HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

    private final BlockingQueue<Poll> polls = new LinkedBlockingQueue<>();
    private final boolean tls;
    private SocketFactory sockets = SocketFactory.getDefault();
    private TomcatWebServer server;

    private record Poll(HttpServletRequest request, BooleanSupplier isClosed, CompletableFuture<String> body) {}

    DeferredResponseTest(boolean tls) {
        this.tls = tls;
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        TomcatServletWebServerFactory factory = new TomcatServletWebServerFactory(0);
        factory.setAddress(InetAddress.getLoopbackAddress());
        factory.setBaseDirectory(directory.toFile());
        factory.setProtocol(KeepAliveProtocol.class.getName());
        factory.setServerHeader("configured");
        factory.addProtocolHandlerCustomizers(handler -> handler.setExecutor(new VirtualThreadExecutor("test-")));
        if (tls) {
            KeyStore store = new CertificateBuilder()
                    .subject("CN=localhost")
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned()
                    .toKeyStore("secret".toCharArray());
            SslBundle bundle = SslBundle.of(SslStoreBundle.of(store, "secret", store), SslBundleKey.of("secret"));
            factory.setSslBundles(new DefaultSslBundleRegistry("test", bundle));
            factory.setSsl(Ssl.forBundle("test"));
            sockets = bundle.createSslContext().getSocketFactory();
        }
        server = (TomcatWebServer) factory.getWebServer(
                context -> context.addServlet("polls", new PollServlet()).addMapping("/"));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop();
        server.destroy();
    }

    @Test
    void waitsWithoutTheRequestAndKeepsTheConnection() throws Exception {
        try (Socket client = send(POLL)) {
            Poll poll = nextPoll();
            assertThatIllegalStateException()
                    .isThrownBy(poll.request()::getRequestURI)
                    .withMessageContaining("recycled");
            assertThat(poll.isClosed().getAsBoolean()).isFalse();
            String body = "é".repeat(500_000);
            poll.body().complete(body);

            assertThat(readHead(client))
                    .startsWith("HTTP/1.1 200")
                    .contains(
                            "Earlier: kept", "Server: configured", "Content-Length: 1000000", "Connection: keep-alive");
            assertThat(client.getInputStream().readNBytes(1_000_000)).isEqualTo(body.getBytes(UTF_8));
            client.getOutputStream().write(LAST.getBytes(UTF_8));
            assertThat(readAll(client)).startsWith("HTTP/1.1 200").endsWith("from the servlet");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.0", "HTTP/1.1\r\nHost: localhost\r\nConnection: close"})
    void respondsBeforeClosingASingleUseConnection(String protocol) throws Exception {
        try (Socket client = send("GET /poll " + protocol + "\r\n\r\n")) {
            Poll poll = nextPoll();
            assertThat(poll.isClosed().getAsBoolean()).isFalse();
            poll.body().complete("order");

            assertThat(readAll(client)).startsWith("HTTP/1.1 200").endsWith("Connection: close\r\n\r\norder");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {LAST, "{malformed}\r\n\r\n"})
    void respondsToPipelinedRequestsInOrder(String next) throws Exception {
        try (Socket client = send(POLL + next)) {
            nextPoll().body().complete("order");

            assertThat(readAll(client)).contains("\r\n\r\norderHTTP/1.1 " + (next.equals(LAST) ? 200 : 400));
        }
    }

    @Test
    void detectsADisconnectedClient() throws Exception {
        Socket client = send(POLL);
        Poll poll = nextPoll();
        client.close();

        await().atMost(TIMEOUT).until(poll.isClosed()::getAsBoolean);
        poll.body().complete("order");
    }

    @Test
    @Tag("campaign")
    void keepAliveTimeoutStartsAfterTheResponse() throws Exception {
        ((KeepAliveProtocol) server.getTomcat().getConnector().getProtocolHandler()).setKeepAliveTimeout(500);
        try (Socket client = send(POLL)) {
            Poll poll = nextPoll();
            try (Socket idle = send("GET /plain HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
                assertThat(readAll(idle)).as("a later connection has timed out").endsWith("from the servlet");
            }
            poll.body().complete("order");

            assertThat(readAll(client)).endsWith("order");
        }
    }

    private Socket send(String request) throws IOException {
        Socket client = sockets.createSocket(InetAddress.getLoopbackAddress(), server.getPort());
        client.setSoTimeout((int) TIMEOUT.toMillis());
        client.getOutputStream().write(request.getBytes(UTF_8));
        return client;
    }

    private Poll nextPoll() throws InterruptedException {
        return Objects.requireNonNull(polls.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    private static String readHead(Socket client) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.appendCodePoint(client.getInputStream().read());
        }
        return head.toString();
    }

    private static String readAll(Socket client) throws IOException {
        return new String(client.getInputStream().readAllBytes(), UTF_8);
    }

    @SuppressWarnings("serial")
    private final class PollServlet extends HttpServlet {
        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
            response.setHeader("Earlier", "kept");
            boolean deferred = request.getRequestURI().equals("/poll")
                    && DeferredResponse.tryDefer(isClosed -> {
                        Poll poll = new Poll(request, isClosed, new CompletableFuture<>());
                        polls.add(poll);
                        return new Content(200, Map.of(), poll.body().join());
                    });
            response.getOutputStream().print("from the servlet");
            if (deferred) {
                // As Spring MVC does.
                response.flushBuffer();
            }
        }
    }
}
