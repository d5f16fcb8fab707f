package dev.concordat.verification.width.app;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.util.Assert;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Uses the coordinator's REST API, like a program without the starter. */
final class PlainCaller {

    private final Http http = new Http(Duration.ofSeconds(30));
    private final URI callee;
    private final URI coordinator;

    PlainCaller(@Value("${callee.http}") URI callee, @Value("${concordat.coordinator.urls}") URI coordinator) {
        this.callee = callee;
        this.coordinator = coordinator;
    }

    /** Makes calls that each write a row. The control makes them without a transaction. */
    int write(int calls) throws IOException, InterruptedException {
        if (!Services.HAS_STARTER) {
            call(http, calls);
            return calls;
        }
        JsonNode begun = JsonMapper.shared().readTree(body(http.send("POST", coordinator.resolve("/v1/transactions"))));
        call(
                http.withHeaders(
                        Map.of("Concordat-Transaction", begun.path("context").asString())),
                calls);
        URI commit = coordinator.resolve(
                "/v1/transactions/" + begun.path("transaction").asString() + "/commit");
        body(http.sendJson("POST", commit, "{\"calls\":" + calls + "}"));
        return calls;
    }

    /** Returns the coordinator's list of locks. */
    String locks() throws IOException, InterruptedException {
        return body(http.get(coordinator.resolve("/v1/locks")));
    }

    private void call(Http client, int calls) throws IOException, InterruptedException {
        for (int id = 0; id < calls; id++) {
            body(client.send("POST", callee, "text/plain", "write " + id));
        }
    }

    private static String body(HttpResponse<String> response) {
        Assert.state(response.statusCode() / 100 == 2, response::body);
        return response.body();
    }
}
