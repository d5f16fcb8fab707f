package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.adapter.servlet.BranchContextFilter;
import dev.concordat.participant.internal.transaction.branch.CallBranches;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServer;

/** Calls a servlet participant with OkHttp: through a proxy, and through a facade that drops response headers. */
class FacadeTest {

    private static final WebServer PARTICIPANT = new TomcatServletWebServerFactory(0).getWebServer(context -> {
        IncomingCalls calls = TestDefaults.incomingCalls(new ParticipantName("hotel"), scope -> null, Withdrawal.NONE);
        context.addFilter("concordat", new BranchContextFilter(calls)).addMappingForUrlPatterns(null, false, "/*");
        context.addServlet("rooms", new Rooms()).addMapping("/*");
    });

    @AutoClose
    private final BoundTransaction transaction = new BoundTransaction();

    private final OkHttpClient client = new OkHttpPropagation(transaction.calls)
            .addTo(new OkHttpClient.Builder())
            .build();
    private final HttpServer intermediary =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<Integer> upstreamStatuses = new CopyOnWriteArrayList<>();
    private volatile boolean forwardsHeaders;
    private volatile String addedParameters = "";

    private static final class Rooms extends HttpServlet {

        private static final long serialVersionUID = 1L;

        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
            if (!request.getRequestURI().equals("/read")) {
                CallBranches calls =
                        BranchScope.current().orElseThrow().branches().calls();
                BranchId branch = calls.open();
                calls.recordResponse(branch, BranchesHeader.parse(BoundTransaction.votes(branch.value())));
            }
            if (request.getRequestURI().equals("/redirect")) {
                response.sendRedirect("/read");
            } else {
                response.getWriter().print(7);
            }
        }
    }

    FacadeTest() throws IOException {
        intermediary.createContext("/", this::forward);
        intermediary.start();
    }

    @BeforeAll
    static void startParticipant() {
        PARTICIPANT.start();
    }

    @AfterAll
    static void stopParticipant() {
        PARTICIPANT.stop();
        PARTICIPANT.destroy();
    }

    @AfterEach
    void stopIntermediary() {
        intermediary.stop(0);
    }

    private void forward(HttpExchange exchange) throws IOException {
        Request request = new Request.Builder()
                .url("http://localhost:" + PARTICIPANT.getPort() + exchange.getRequestURI())
                .header(
                        TransactionHeader.NAME,
                        exchange.getRequestHeaders().getFirst(TransactionHeader.NAME) + addedParameters)
                .build();
        try (exchange;
                Response response = new OkHttpClient.Builder()
                        .followRedirects(false)
                        .build()
                        .newCall(request)
                        .execute()) {
            upstreamStatuses.add(response.code());
            if (forwardsHeaders) {
                exchange.getResponseHeaders()
                        .putAll(response.headers()
                                .newBuilder()
                                .removeAll("Content-Length")
                                .build()
                                .toMultimap());
            }
            exchange.sendResponseHeaders(response.code(), 0);
            exchange.getResponseBody()
                    .write(Objects.requireNonNull(response.body()).bytes());
        }
    }

    private int get(String path) throws IOException {
        return TestClient.get(
                client, "http://localhost:" + intermediary.getAddress().getPort() + path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/write", "/read"})
    void aCallBehindAFacadeAborts(String path) throws IOException {
        get(path);

        assertThat(transaction.abortCause()).isEqualTo("no-participant");
    }

    @Test
    void aRedirectBehindAFacadeIsALostCall() {
        assertThatThrownBy(() -> get("/redirect")).hasMessage("status 302");

        assertThat(transaction.abortCause()).isEqualTo("lost-call");
    }

    @Test
    void callsThroughAProxyCommit() throws IOException {
        forwardsHeaders = true;

        assertThat(List.of(get("/rooms/1"), get("/rooms/2"), get("/redirect"))).containsOnly(7);

        assertThat(upstreamStatuses).containsExactly(200, 200, 302, 200);
        assertThat(transaction.committed()).containsExactly("1.1", "2.1", "3.1");
    }

    @Test
    void calleeIgnoresThePeerParameter() throws IOException {
        forwardsHeaders = true;
        addedParameters = ";peer=\"1f\"";

        get("/write");

        assertThat(upstreamStatuses).containsExactly(200);
        assertThat(transaction.committed()).containsExactly("1.1");
    }

    @Test
    void aProxyThatStopsForwardingTheHeadersAborts() throws IOException {
        forwardsHeaders = true;
        get("/write");
        forwardsHeaders = false;

        get("/write");

        assertThat(transaction.abortCause()).isEqualTo("no-participant");
    }
}
