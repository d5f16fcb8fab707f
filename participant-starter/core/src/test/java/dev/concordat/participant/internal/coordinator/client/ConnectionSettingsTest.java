package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.internal.spring.settings.ClientBundle;
import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslOptions;

/** Checks that connections to the coordinators follow the SSL bundle's options and the JVM's SOCKS proxy. */
class ConnectionSettingsTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final TestCa CA = TestCa.named("coordinators");

    @ParameterizedTest
    @CsvSource({"TLSv1.3,", ",TLS_AES_128_GCM_SHA256", "TLSv9,"})
    void aServerOutsideTheBundlesOptionsIsATlsFailure(@Nullable String protocol, @Nullable String cipher)
            throws Exception {
        SslBundle bundle = mock();
        when(bundle.createSslContext()).thenReturn(TlsIdentity.anonymousSslContext(CA));
        when(bundle.getOptions())
                .thenReturn(SslOptions.of(
                        cipher == null ? null : new String[] {cipher},
                        protocol == null ? null : new String[] {protocol}));
        try (SSLServerSocket server = (SSLServerSocket) CA.issue("n1")
                .sslContext(CA)
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            server.setEnabledProtocols(new String[] {"TLSv1.2"});
            var unused = CompletableFuture.runAsync(() -> handshake(server), task -> new Thread(task).start());
            HttpCall call = call(
                    "https://localhost:" + server.getLocalPort(),
                    ClientBundle.open(
                            new DefaultSslBundleRegistry("own", bundle), "own", "concordat.coordinator.ssl-bundle"));

            RequestResult result = call.resultOf(catchThrowable(call::finish));

            assertThat(CommitReply.of(result, ResponseBodies::decision))
                    .isInstanceOfSatisfying(
                            CommitReply.NothingDecided.class,
                            reply -> assertThat(reply.reason()).isEqualTo("tls-failure"));
        }
    }

    private static void handshake(SSLServerSocket server) {
        try (SSLSocket socket = (SSLSocket) server.accept()) {
            socket.startHandshake();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void connectsThroughASocksProxy() throws Exception {
        ProxySelector original = ProxySelector.getDefault();
        try (SocketServer proxy = new SocketServer()) {
            // The node is the proxy's own address, so a direct connection would send HTTP here.
            ProxySelector selector = mock();
            when(selector.select(any())).thenReturn(List.of(Proxy.NO_PROXY));
            when(selector.select(proxy.url()))
                    .thenReturn(List.of(new Proxy(
                            Proxy.Type.SOCKS,
                            new InetSocketAddress(
                                    InetAddress.getLoopbackAddress(),
                                    proxy.url().getPort()))));
            ProxySelector.setDefault(selector);
            FutureTask<NodeResponse> response =
                    new FutureTask<>(call(proxy.url().toString(), null)::finish);
            new Thread(response).start();

            DataInputStream in = new DataInputStream(proxy.accept().getInputStream());
            assertThat(in.read()).as("SOCKS version").isEqualTo(5);
            in.readNBytes(in.read());
            proxy.write("\5\0");
            in.readNBytes(4);
            assertThat(in.readNBytes(in.read())).asString().isEqualTo("127.0.0.1");
            in.readNBytes(2);
            proxy.write("\5\0\0\1\0\0\0\0\0\0");
            proxy.readRequest();
            proxy.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");

            assertThat(response.get().status()).isEqualTo(200);
        } finally {
            ProxySelector.setDefault(original);
        }
    }

    private static HttpCall call(String url, @Nullable Supplier<SSLContext> tls) {
        CoordinatorSettings settings = new CoordinatorSettings(
                NodeSource.of(List.of(URI.create(url))), null, BUDGET, BUDGET, BUDGET, tls, false);
        return new HttpCall(
                new NodeConnections(
                        settings, new ClientThreads(), new NodeResolver(InetAddress::getAllByName, System::nanoTime)),
                new NodeRequest(Endpoint.of(URI.create(url)), "GET", URI.create(url + "/"), Map.of(), "", BUDGET));
    }
}
