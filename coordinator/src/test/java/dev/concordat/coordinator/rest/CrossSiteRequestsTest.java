package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends a node without tokens the exact bytes that a local browser sends on behalf of another site's page. */
@SequentialApplicationTests
class CrossSiteRequestsTest {

    private static final String FORM = "Content-Type: application/x-www-form-urlencoded";

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    record RequestCase(String method, String path, int status, List<String> headers) {}

    static Stream<RequestCase> fromOtherSites() {
        String own = "Host: " + authority();
        String referer = "Referer: http://evil.example/";
        String foreignHost = "Host: evil.example:" + port();
        return Stream.of(
                new RequestCase("POST", "/abort", 403, List.of(own, "Origin: http://evil.example")),
                new RequestCase("POST", "/abort", 403, List.of(own, "Origin: null")),
                new RequestCase(
                        "POST",
                        "/abort",
                        403,
                        List.of(own, "Origin: http://localhost:3000", "Sec-Fetch-Site: same-site")),
                new RequestCase("POST", "/abort", 403, List.of(own, "Sec-Fetch-Site: cross-site")),
                new RequestCase("GET", "", 403, List.of(own, "Origin: http://evil.example")),
                new RequestCase("GET", "", 403, List.of(own, "Sec-Fetch-Site: cross-site")),
                new RequestCase("POST", "/abort", 421, List.of(foreignHost)),
                new RequestCase("GET", "", 421, List.of(foreignHost)),
                new RequestCase("POST", "/abort", 421, List.of(foreignHost, "Origin: http://evil.example:" + port())),
                new RequestCase("POST", "/abort", 403, List.of(own, FORM, "Origin: http://evil.example")),
                new RequestCase("POST", "/abort", 415, List.of(own, FORM, "Upgrade-Insecure-Requests: 1")),
                new RequestCase("POST", "/abort", 415, List.of(own, referer, "Content-Type: text/plain")),
                new RequestCase(
                        "POST", "/abort", 415, List.of(own, referer, "Content-Type: multipart/form-data; boundary=x")));
    }

    @ParameterizedTest
    @MethodSource("fromOtherSites")
    void crossSiteRequestHasNoEffect(RequestCase requestCase) throws IOException {
        String id = node.newId().value();

        assertThat(status(requestCase.method(), "/v1/transactions/" + id + requestCase.path(), requestCase.headers()))
                .isEqualTo(requestCase.status());
        assertThat(node.get("/v1/transactions/" + id).status()).isEqualTo(404);
    }

    static Stream<RequestCase> fromPrograms() {
        String own = "Host: " + authority();
        return Stream.of(
                new RequestCase("POST", "/abort", 200, List.of(own)),
                new RequestCase("POST", "/abort", 200, List.of("Host: localhost:" + port())),
                new RequestCase(
                        "POST",
                        "/abort",
                        200,
                        List.of(own, "Origin: http://" + authority(), "Sec-Fetch-Site: same-origin")));
    }

    @ParameterizedTest
    @MethodSource("fromPrograms")
    void programsAndPagesOfTheNodeAreServed(RequestCase requestCase) throws IOException {
        String id = node.newId().value();

        assertThat(status(requestCase.method(), "/v1/transactions/" + id + requestCase.path(), requestCase.headers()))
                .isEqualTo(requestCase.status());
        assertThat(node.get("/v1/transactions/" + id).text("status")).isEqualTo("aborted");
    }

    private static int port() {
        return URI.create(node.base()).getPort();
    }

    private static String authority() {
        return URI.create(node.base()).getAuthority();
    }

    private static int status(String method, String path, List<String> headers) throws IOException {
        String head = method + " " + path + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            OutputStream out = socket.getOutputStream();
            out.write(head.getBytes(StandardCharsets.US_ASCII));
            out.flush();
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return Integer.parseInt(response.split(" ", 3)[1]);
        }
    }
}
