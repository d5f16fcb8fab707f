package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpTest {

    private final HttpServer server = HttpServer.create(TcpRelay.ANY_PORT, 0);
    private final URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    private final Http http = new Http(Duration.ofMinutes(1));

    HttpTest() throws IOException {
        server.createContext("/", HttpTest::echo);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void returnsTheResponseWhateverItsStatus() throws Exception {
        HttpResponse<String> response = http.get(url);

        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body()).isEqualTo("GET null null []");
    }

    @Test
    void sendsAContentTypeOnlyWithABody() throws Exception {
        assertThat(http.send("POST", url).body()).isEqualTo("POST null null []");
        assertThat(http.sendJson("PUT", url, "{}").body()).isEqualTo("PUT application/json null [{}]");
    }

    @Test
    void headersApplyOnlyToTheDerivedClient() throws Exception {
        assertThat(http.withToken("secret").get(url).body()).isEqualTo("GET null Bearer secret []");
        assertThat(http.get(url).body()).isEqualTo("GET null null []");
    }

    @Test
    void anotherTimeoutKeepsTheHeaders() throws Exception {
        HttpResponse<String> response =
                http.withToken("secret").withTimeout(Duration.ofMinutes(2)).get(url);

        assertThat(response.request().timeout()).contains(Duration.ofMinutes(2));
        assertThat(response.body()).isEqualTo("GET null Bearer secret []");
    }

    private static void echo(HttpExchange exchange) throws IOException {
        byte[] body = "%s %s %s [%s]"
                .formatted(
                        exchange.getRequestMethod(),
                        exchange.getRequestHeaders().getFirst("Content-Type"),
                        exchange.getRequestHeaders().getFirst("Authorization"),
                        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(409, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
