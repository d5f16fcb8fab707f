package dev.concordat.coordinator.dispatch.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.dispatch.BranchKey;
import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.ParticipantCall;
import dev.concordat.coordinator.dispatch.Verb;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a callback as it arrives on the participant's socket, which then drops the connection. */
@Timeout(60)
class CallbackSocketTest {

    private static final BranchKey KEY =
            new BranchKey(new TransactionId("01ARZ3NDEKTSV4RRFFQ69G5FAV"), new BranchId("1"));
    private static final TraceParent TRACE =
            TraceParent.parse("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");

    private final AllowedUrls allowed = AllowedUrls.defaults();
    private final GatewaySettings settings = GatewaySettings.defaults("cluster-1", null, null);
    private final ConnectionPool pool = new ConnectionPool("test", settings, allowed);
    private final HttpGateway gateway = new HttpGateway(pool, settings, allowed);
    private final ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final FutureTask<String> request = new FutureTask<>(this::readAndReset);

    CallbackSocketTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        listening.close();
        pool.close();
    }

    private String readAndReset() throws IOException {
        try (Socket socket = listening.accept()) {
            byte[] first = new byte[4_096];
            int length = socket.getInputStream().read(first);
            socket.setSoLinger(true, 0);
            return new String(first, 0, length, US_ASCII);
        }
    }

    private CallResult call() {
        Thread.ofVirtual().start(request);
        String baseUrl = "http://127.0.0.1:" + listening.getLocalPort();
        return gateway.post(new ParticipantCall(
                baseUrl, null, Verb.COMMIT, List.of(KEY), Map.of(KEY.transaction(), TRACE), Duration.ofSeconds(20)));
    }

    @Test
    void droppedPlainConnectionIsNoResponseAndMentionsNoCertificate() {
        assertThat(call())
                .isInstanceOfSatisfying(
                        CallResult.NoResponse.class,
                        noResponse -> assertThat(noResponse.reason())
                                .startsWith("the connection broke")
                                .doesNotContain("certificate"));
    }

    @Test
    void sendsTraceparentAndAcceptHeaders() throws Exception {
        call();

        assertThat(request.get()).contains("traceparent: " + TRACE, "Accept: application/json");
    }
}
