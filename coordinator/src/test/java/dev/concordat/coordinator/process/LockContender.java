package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.process.LockHistory.Span;
import dev.concordat.protocol.ProblemType;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Contends for one lock at one node and records every call. It takes timed locks and transaction locks, and sometimes
 * abandons one like a paused process, whose token the next holder must exceed. A call without a result is not repeated.
 */
final class LockContender {

    private static final String LOCK = "/v1/locks/contended";
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern HOLDER = Pattern.compile("is held by (?:'([^']+)'|transaction (\\w+))");

    private final Http http;
    private final String url;
    private final LockHistory history;
    private final Random random;

    private record Response(int status, JsonNode body, Span span) {

        String slug() {
            return ProblemType.slugOf(body.path("type").asString(""));
        }
    }

    LockContender(Http http, String url, LockHistory history, long seed) {
        this.http = http;
        this.url = url;
        this.history = history;
        this.random = new Random(seed);
    }

    void step() throws InterruptedException {
        try {
            switch (random.nextInt(4)) {
                case 0 -> read();
                case 1 -> useTransactionLock(UpgradeLoad.identifier());
                default -> useTimedLock(UpgradeLoad.identifier());
            }
        } catch (IOException noResponse) {
            Thread.sleep(200);
        }
    }

    private void read() throws IOException, InterruptedException {
        Response response = call("GET", LOCK, "");
        if (response.status() == 200) {
            saw(response.body(), response.body().path("expiresAt"), response);
        } else if (response.slug().equals("lock-not-held")) {
            history.free(response.span());
        }
    }

    private void useTimedLock(String holder) throws IOException, InterruptedException {
        history.requested(holder, System.currentTimeMillis());
        String fields = "{\"holder\":\"" + holder + "\",\"ttl\":\"400ms\",";
        Response granted = call("PUT", LOCK, fields + maxWait() + "}");
        if (granted.status() != 200) {
            return;
        }
        saw(granted.body(), granted.body().path("expiresAt"), granted);
        long token = granted.body().path("token").asLong();
        if (random.nextInt(40) == 0) {
            return;
        }
        Response renewed = call("PUT", LOCK, fields + "\"token\":" + token + "}");
        if (renewed.status() == 200) {
            saw(renewed.body(), renewed.body().path("expiresAt"), renewed);
        } else if (renewed.status() == 409) {
            history.ended(holder, renewed.span());
        }
        history.releaseRequested(holder, System.currentTimeMillis());
        ended(holder, call("DELETE", LOCK + "?token=" + token, ""));
    }

    private void useTransactionLock(String id) throws IOException, InterruptedException {
        history.requested(id, System.currentTimeMillis());
        String path = "/v1/transactions/" + id;
        Response granted =
                call("PUT", path + "/locks", "{\"names\":[\"contended\"],\"timeout\":\"1s\"," + maxWait() + "}");
        if (granted.status() == 200) {
            saw(granted.body().path("locks").path(0), granted.body().path("deadline"), granted);
            history.releaseRequested(id, System.currentTimeMillis());
            ended(id, call("POST", path + "/commit", "{}"));
        }
    }

    private String maxWait() {
        return random.nextInt(4) == 0 ? "\"wait\":\"0s\"" : "\"wait\":\"700ms\"";
    }

    private void saw(JsonNode lock, JsonNode end, Response response) {
        history.held(
                lock.path("holder").asString(lock.path("transaction").asString("")),
                lock.path("token").asLong(),
                end.isMissingNode() ? 0 : Instant.parse(end.asString()).toEpochMilli(),
                response.span());
    }

    private void ended(String holder, Response response) {
        if (response.status() < 300 || response.status() == 409) {
            history.ended(holder, response.span());
        }
    }

    private Response call(String method, String path, String body) throws IOException, InterruptedException {
        long from = System.currentTimeMillis();
        HttpResponse<String> sent = http.sendJson(method, URI.create(url + path), body);
        Response response =
                new Response(sent.statusCode(), JSON.readTree(sent.body()), new Span(from, System.currentTimeMillis()));
        assertThat(response.status()).as(sent.body()).isIn(200, 204, 404, 409, 503, 504);
        if (response.status() >= 503) {
            throw new IOException("no result");
        }
        Matcher holder = HOLDER.matcher(response.body().path("detail").asString(""));
        if (holder.find()) {
            history.held(Objects.requireNonNullElse(holder.group(1), holder.group(2)), response.span());
        }
        return response;
    }
}
