package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.fuzz.ByteMutator;
import dev.concordat.coordinator.fuzz.Fuzz;
import dev.concordat.coordinator.fuzz.FuzzStrings;
import dev.concordat.coordinator.fuzz.JsonMutator;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ClosedPort;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Generates almost valid requests for every endpoint. Each part is occasionally mutated, sometimes several together.
 */
final class FuzzRequests {

    private static final Pattern FOREIGN_URL =
            Pattern.compile("\"\\w*://(?!" + Pattern.quote(ClosedPort.ADDRESS) + "/)");
    private static final String FORGOTTEN = "01ARYZ6S41ZZZZZZZZZZZZZZZZ";
    private static final String BRANCH = "{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"read-only\"}";
    private static final String ASKED =
            "{\"branch\":\"2.1\",\"participant\":\"bank-b\",\"callback\":\"" + ClosedPort.URL + "/\"}";
    private static final String TICKET = "\"ticket\":\"" + "0".repeat(32) + "\"";
    private static final String BRANCHES = "[" + BRANCH + "," + ASKED + "]";

    /** An OpenAPI operation, with a valid body. */
    record Operation(String method, String path, @Nullable String body) {}

    /** Membership and leadership requests are built to fail, because the test must not dismantle its node. */
    static final List<Operation> OPERATIONS = List.of(
            new Operation("POST", "/v1/transactions", "{\"name\":\"n\",\"timeout\":\"PT30S\"}"),
            new Operation("POST", "/v1/sagas", "{\"name\":\"n\",\"timeout\":\"P2D\"}"),
            new Operation("PUT", "/v1/sagas/{id}", "{\"name\":\"n\",\"timeout\":\"PT30S\"}"),
            new Operation("GET", "/v1/sagas", null),
            new Operation("GET", "/v1/sagas/{id}", null),
            new Operation(
                    "POST", "/v1/sagas/{id}/suspend", "{\"turn\":1,\"claim\":\"c\",\"branches\":[" + BRANCH + "]}"),
            new Operation(
                    "POST",
                    "/v1/sagas/{id}/cancel-turn",
                    "{\"turn\":1,\"claim\":\"c\",\"reason\":\"r\",\"branches\":[" + BRANCH + "]}"),
            new Operation("POST", "/v1/sagas/{id}/resume", "{\"turn\":1,\"claim\":\"c\",\"timeout\":\"PT30S\"}"),
            new Operation("GET", "/v1/transactions", null),
            new Operation("GET", "/v1/transactions/{id}", null),
            new Operation("GET", "/v1/transactions/{id}/unlisted", null),
            new Operation("POST", "/v1/transactions/{id}/branches", BRANCH),
            new Operation(
                    "POST",
                    "/v1/transactions/{id}/uncounted",
                    "{" + TICKET + ",\"call\":\"1\",\"participant\":\"bank-a\",\"branches\":[" + BRANCH + "]}"),
            new Operation("POST", "/v1/transactions/{id}/ticket", "{" + TICKET + "}"),
            new Operation(
                    "POST",
                    "/v1/transactions/{id}/calls",
                    "{" + TICKET + ",\"call\":\"1\",\"participant\":\"bank-a\",\"branches\":[" + BRANCH + "]}"),
            new Operation(
                    "POST",
                    "/v1/transactions/{id}/commit",
                    "{\"timeout\":\"PT1S\",\"await\":\"completion\",\"branches\":" + BRANCHES + "}"),
            new Operation(
                    "POST",
                    "/v1/commits",
                    "{\"commits\":[{\"transaction\":\"01ARYZ6S41ZZZZZZZZZZZZZZZZ\",\"branches\":[" + BRANCH + "]}]}"),
            new Operation("POST", "/v1/transactions/{id}/abort", "{\"reason\":\"r\",\"branches\":[" + BRANCH + "]}"),
            new Operation("POST", "/v1/transactions/{id}/retry", "{}"),
            new Operation(
                    "POST",
                    "/v1/transactions/{id}/branches/{branch}/resolve",
                    "{\"outcome\":\"committed\",\"reason\":\"r\"}"),
            new Operation(
                    "POST",
                    "/v1/outcomes",
                    "{\"inquiries\":[{\"transaction\":\"01ARYZ6S41ZZZZZZZZZZZZZZZZ\",\"branch\":\"1\",\"expired\":true}]}"),
            new Operation(
                    "PUT",
                    "/v1/participants/{name}/instances/{instance}",
                    "{\"url\":\"" + ClosedPort.URL + "/c\",\"ttl\":\"PT15S\"}"),
            new Operation("DELETE", "/v1/participants/{name}/instances/{instance}", null),
            new Operation("PUT", "/v1/transactions/{id}/locks", "{\"names\":[\"a\",\"b\"],\"timeout\":\"PT1S\"}"),
            new Operation("PUT", "/v1/locks/{name}", "{\"holder\":\"h\",\"ttl\":\"PT1S\",\"token\":1}"),
            new Operation("DELETE", "/v1/locks/{name}", null),
            new Operation("GET", "/v1/locks/{name}", null),
            new Operation("GET", "/v1/locks", null),
            new Operation("PUT", "/v1/lock", "{\"holder\":\"h\",\"ttl\":\"PT1S\",\"token\":1}"),
            new Operation("DELETE", "/v1/lock", null),
            new Operation("GET", "/v1/lock", null),
            new Operation("GET", "/v1/participants", null),
            new Operation("GET", "/v1/undecided", null),
            new Operation(
                    "POST",
                    "/v1/undecided",
                    "{\"participant\":\"bank-a\",\"instance\":\"s\",\"transactions\":[{\"transaction\":\"01ARZ3NDEKTSV4RRFFQ69G5FAV\",\"name\":\"pay\",\"holders\":[\"bank-a/s\"]}]}"),
            new Operation(
                    "POST",
                    "/v1/heartbeats",
                    "{\"running\":[],\"held\":[{\"transaction\":\"01ARZ3NDEKTSV4RRFFQ69G5FAV\",\"timeout\":\"PT5S\",\"nodes\":3,\"name\":\"pay\"}]}"),
            new Operation(
                    "POST",
                    "/v1/listeners",
                    "{\"finished\":[{\"transaction\":\"01ARZ3NDEKTSV4RRFFQ69G5FAV\",\"branch\":\"1.000a\"}],\"awaited\":[]}"),
            new Operation("GET", "/v1/deadlocks", null),
            new Operation("GET", "/v1/transactions/{id}/waits", null),
            new Operation("POST", "/v1/cuts", "{\"participants\":[\"bank-a\"],\"timeout\":\"PT1S\"}"),
            new Operation("DELETE", "/v1/cuts/{cut}", null),
            new Operation(
                    "POST",
                    "/v1/cut-results",
                    "{\"id\":\"c\",\"participant\":\"a\",\"clusters\":[],\"snapshots\":[{\"participant\":\"a\",\"database\":\"d\",\"handle\":\"h\"}]}"),
            // Invalid, because a closed gate would make the next one wait.
            new Operation("PUT", "/v1/gates/{gate}", "{\"participants\":[\"bank-a\",\"?\"]}"),
            new Operation("DELETE", "/v1/gates/{gate}", null),
            new Operation(
                    "POST",
                    "/v1/waits",
                    "{\"participant\":\"bank-a\",\"instance\":\"s\",\"waits\":[{\"wait\":\"1\",\"transaction\":\"01ARZ3NDEKTSV4RRFFQ69G5FAV\",\"holder\":{\"server\":\"d\",\"pid\":1}}]}"),
            new Operation("POST", "/v1/polls", "{\"participant\":\"bank-a\",\"channel\":\"c1\",\"slot\":0}"),
            new Operation("GET", "/v1/history", null),
            new Operation("GET", "/v1/history/{id}", null),
            new Operation("GET", "/v1/history/actions", null),
            new Operation("GET", "/v1/actions", null),
            new Operation("GET", "/v1/cluster", null),
            new Operation("GET", "/v1/cluster/backup", null),
            new Operation("POST", "/v1/cluster/snapshots", null),
            new Operation(
                    "POST",
                    "/v1/cluster/rewind",
                    "{\"now\":\"2020-01-01T00:00:00Z\",\"wrongFor\":\"5s\",\"margin\":\"1m\"}"),
            new Operation("POST", "/v1/cluster/leader", "{\"node\":\"n9\"}"),
            new Operation(
                    "PUT",
                    "/v1/cluster/members/{node}",
                    "{\"raftAddress\":\"127.0.0.1\",\"url\":\"ftp://" + ClosedPort.ADDRESS
                            + "/\",\"role\":\"leader\"}"),
            new Operation("DELETE", "/v1/cluster/members/{node}", null));

    private static final String[] OTHER_PATHS = {
        "/actuator/health", "/actuator", "/v3/api-docs", "/console", "/", "*", "/v1", "/error", "/v1/transactions/"
    };

    private static final String[] METHODS = {
        "GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "OPTIONS", "TRACE", "CONNECT", "get", "FOO", "B\u00c4D", ""
    };

    private static final String[] TYPES = {
        "application/json",
        "application/json;charset=utf-8",
        "application/json;charset=utf-16",
        "application/json;charset=nonsense",
        "application/vnd.x+json",
        "text/plain",
        "application/x-www-form-urlencoded",
        "multipart/form-data; boundary=x",
        "multipart/form-data",
        "application/xml",
        "*/*",
        "/",
        ""
    };

    private static final String[] HEADERS = {
        "Accept: text/html",
        "Accept: application/xml;q=0.5",
        "Accept: ///",
        "Accept: application/json;q=9",
        "Accept: text/event-stream",
        "Accept-Charset: x",
        "Accept-Language: \u00e9",
        "Accept-Encoding: gzip",
        "Authorization: Bearer",
        "Authorization: Basic ////",
        "Content-Encoding: gzip",
        "Content-Length: -1",
        "Content-Length: 99999999999999999999",
        "Content-Length: 5",
        "Content-Length: 70000",
        "Transfer-Encoding: chunked",
        "Transfer-Encoding: gzip, chunked",
        "Expect: 100-continue",
        "Expect: 200-ok",
        "Range: bytes=0-1,5-",
        "If-None-Match: *",
        "If-Modified-Since: yesterday",
        "Cookie: a=b; $c=\"",
        "Origin: http://evil.example",
        "Upgrade: h2c",
        "X-Forwarded-For: ::::",
        "X-Forwarded-Proto: x",
        "X-HTTP-Method-Override: DELETE",
        "Concordat-Transaction: \"x",
        "traceparent: 00-x",
        "Host: a b",
        "Host:",
        " folded",
        "No colon",
        ": no name"
    };

    private final RandomGenerator random;
    private final List<TransactionId> known;

    /**
     * Creates a generator.
     *
     * @param known identifiers that earlier requests used
     */
    FuzzRequests(RandomGenerator random, List<TransactionId> known) {
        this.random = random;
        this.known = known;
    }

    /**
     * Returns the bytes of one request. Generates another if a mutation made a URL that does not lead to this test's
     * own port.
     */
    byte[] next() {
        byte[] request = generate();
        while (FOREIGN_URL
                .matcher(new String(request, StandardCharsets.ISO_8859_1))
                .find()) {
            request = generate();
        }
        return request;
    }

    private byte[] generate() {
        Operation operation = OPERATIONS.get(random.nextInt(OPERATIONS.size()));
        String method = oneIn(15) ? Fuzz.pick(random, METHODS) : operation.method();
        String path = oneIn(25) ? Fuzz.pick(random, OTHER_PATHS) : path(operation.path());
        byte[] body = body(operation);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(ascii(method + " " + path + query() + " " + (oneIn(100) ? "HTTP/9.1" : "HTTP/1.1") + "\r\n"));
        headers(body.length).forEach(line -> out.writeBytes(ascii(line + "\r\n")));
        out.writeBytes(ascii("\r\n"));
        out.writeBytes(body);
        return oneIn(40) ? ByteMutator.mutate(out.toByteArray(), random) : out.toByteArray();
    }

    private byte[] body(Operation operation) {
        if (operation.body() == null) {
            return oneIn(6) ? FuzzStrings.any(random).getBytes(StandardCharsets.UTF_8) : new byte[0];
        }
        if (oneIn(60)) {
            return " ".repeat(random.nextInt(300_000)).getBytes(StandardCharsets.UTF_8);
        }
        byte[] body = JsonMutator.mutate(operation.body(), random).getBytes(StandardCharsets.UTF_8);
        return oneIn(12) ? ByteMutator.mutate(body, random) : body;
    }

    private List<String> headers(int length) {
        List<String> headers = new ArrayList<>(List.of("Host: 127.0.0.1", "Connection: close"));
        headers.add("Content-Type: " + (oneIn(15) ? Fuzz.pick(random, TYPES) : TYPES[0]));
        if (!oneIn(40)) {
            headers.add("Content-Length: " + length);
        }
        while (oneIn(8)) {
            headers.add(random.nextInt(headers.size()), Fuzz.pick(random, HEADERS));
        }
        if (oneIn(100)) {
            headers.add("X-Long: " + "x".repeat(random.nextInt(20_000)));
        }
        return headers;
    }

    private String path(String template) {
        String path = template.replace("{id}", id())
                .replace("{branch}", segment("1"))
                .replace("{name}", segment("bank-a"))
                .replace("{instance}", segment("i1"))
                .replace("{cut}", segment("c1"))
                .replace("{gate}", segment("g1"))
                .replace("{node}", segment("n7"));
        return oneIn(40)
                ? path + Fuzz.pick(random, "/", "//", "/..", "/%2e%2e/", ";a=b", "%", "%00", "\\", "\u00e9")
                : path;
    }

    private String id() {
        if (!known.isEmpty() && random.nextBoolean()) {
            return known.get(random.nextInt(known.size())).value();
        }
        if (oneIn(5)) {
            return FORGOTTEN;
        }
        byte[] bits = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bits);
        TransactionId fresh = TransactionId.of(System.currentTimeMillis(), bits);
        known.add(fresh);
        return segment(fresh.value());
    }

    private String segment(String right) {
        if (!oneIn(12)) {
            return right;
        }
        return switch (random.nextInt(4)) {
            case 0 -> right.toLowerCase(Locale.ROOT);
            case 1 -> right + Fuzz.pick(random, "%", "%2F", "%ff", "%C5%BF", ".", "\u0001", "|");
            default -> URLEncoder.encode(FuzzStrings.any(random), StandardCharsets.UTF_8);
        };
    }

    private String query() {
        if (!oneIn(6)) {
            return "";
        }
        String name =
                Fuzz.pick(random, "status", "participant", "name", "olderThan", "limit", "after", "x", "", "a[b]");
        String value = URLEncoder.encode(FuzzStrings.any(random), StandardCharsets.UTF_8);
        String query = "?" + name + (oneIn(5) ? "" : "=" + value);
        return oneIn(5) ? query + "&" + name + "=%zz" : query;
    }

    private boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
