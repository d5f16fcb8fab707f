package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.rest.RunningNode.Response;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a problem's type URL opens without authentication. */
@SequentialApplicationTests
class ProblemPagesTest {

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(directory, "--concordat.security.token=token-of-a-caller");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void theTypeOfAProblemLeadsToAPageAboutIt() {
        Response refused = node.get("/v1/transactions");
        String type = refused.text("type");
        assertThat(type).endsWith("/unauthenticated");
        String page = URI.create(node.base() + "/v1/transactions").resolve(type).getPath();

        Response explained = node.get(page, "Accept", "application/json");

        assertThat(explained.status()).isEqualTo(200);
        assertThat(explained.response().headers().firstValue("Content-Type")).hasValue("text/html;charset=UTF-8");
        assertThat(explained.response().body())
                .contains("<title>unauthenticated · Concordat</title>")
                .contains("concordat.security.token");
        assertThat(node.get("/concordat/docs/runbook.md").response().body()).contains("id=\"nobody-leads\"");
        assertThat(node.get("/concordat/docs/operating/runbook.md").response().body())
                .contains("id=\"nobody-leads\"");
        assertThat(node.get("/concordat/problems/no-such").slug()).isEqualTo("not-found");
    }

    @ParameterizedTest
    @CsvSource({
        "/concordat/docs, 200, text/html",
        "/concordat/docs/, 200, text/html",
        "/concordat/docs/examples, 200, text/html",
        "/concordat/docs/project/README.md, 200, text/html",
        "/concordat/docs/api/openapi.yaml, 200, text/plain",
        "/concordat/docs/images/console-overview.png, 200, image/png",
        "/concordat/docs/nothing, 404, text/html"
    })
    void servesTheManualWithoutAToken(String path, int status, String type) {
        Response response = node.get(path);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.response().headers().firstValue("Content-Type").orElseThrow())
                .startsWith(type);
    }

    @Test
    void rootLeadsToTheConsole() {
        assertThat(node.get("/").response().headers().firstValue("Location")).hasValue("/console");
    }
}
