package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks over HTTP, on one node with named principals. */
@SequentialApplicationTests
@Tag("slow")
class LockApiTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String BRANCH =
            "{\"await\":\"decision\",\"branches\":[{\"branch\":\"1\",\"participant\":\"absent\",\"vote\":\"prepared\"}]}";

    @TempDir
    static Path directory;

    private static RunningNode node;
    private static ExecutorService callers;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), """
                shop   client,participant  token-of-shop-1234
                bank   client,participant  token-of-bank-1234
                alice  operator            token-of-alice-1234
                """);
        node = RunningNode.start(directory.resolve("data"), "--concordat.security.token-file=" + tokens);
        callers = Executors.newVirtualThreadPerTaskExecutor();
    }

    @AfterAll
    static void stop() {
        node.close();
        callers.close();
    }

    @Test
    void aTimedLockIsExclusiveUntilItsTokenReleasesIt() {
        long token = token(take("job", "one", "1m", "0s"));

        assertThat(take("job", "two", "1m", "0s").slug()).isEqualTo("lock-held");
        assertThat(token(take("job", "one", "1m", "0s")))
                .as("a repeated request")
                .isEqualTo(token);
        assertThat(as("shop", "GET", "/v1/locks/job", null).text("holder")).isEqualTo("one");
        assertThat(release("shop", "job", token + 1).slug()).isEqualTo("lock-held");
        assertThat(release("shop", "job", token).status()).isEqualTo(204);
        assertThat(release("shop", "job", token).status()).isEqualTo(204);
        assertThat(as("shop", "GET", "/v1/locks/job", null).slug()).isEqualTo("lock-not-held");
        assertThat(token(take("job", "two", "1m", "0s"))).isGreaterThan(token);
    }

    @Test
    void anExpiredLockPassesToItsWaiterAndCannotBeRenewed() {
        long first = token(take("short", "one", "300ms", "0s"));
        long second = token(take("short", "two", "1m", "30s"));

        assertThat(second).isGreaterThan(first);
        assertThat(renew("shop", "short", "one", first, "1m").slug()).isEqualTo("lock-held");
        Instant end =
                Instant.parse(renew("shop", "short", "two", second, "50ms").text("expiresAt"));
        await().pollInterval(Duration.ofMillis(10)).until(() -> Instant.now().isAfter(end));
        assertThat(as("shop", "GET", "/v1/locks/short", null).status()).isEqualTo(404);
        assertThat(renew("shop", "short", "two", second, "1m").slug()).isEqualTo("lock-lost");
    }

    @Test
    void waitersAreGrantedInOrderOfArrival() throws Exception {
        long token = token(take("queue", "first", "1m", "0s"));
        List<Future<Response>> waiters = new ArrayList<>();
        // The last ones join a long queue, and so wait to share an entry.
        List<String> holders = List.of("z", "a", "m", "b", "y", "c", "x", "d", "w", "e");
        for (String holder : holders) {
            waiters.add(callers.submit(() -> take("queue", holder, "1m", "30s")));
            awaitWaiters("queue", waiters.size());
        }

        assertThat(as("alice", "GET", "/v1/locks/queue", null)
                        .json()
                        .path("waiters")
                        .findValuesAsString("holder"))
                .isEqualTo(holders);
        assertThat(node.get("/actuator/prometheus").response().body()).contains("concordat_locks_waiting 10.0");
        for (Future<Response> waiter : waiters) {
            assertThat(release("shop", "queue", token).status()).isEqualTo(204);
            token = token(waiter.get());
        }
    }

    @Test
    void aWaiterLeavesTheQueueWhenItsWaitEndsOrItsConnectionCloses() throws IOException {
        token(take("left", "one", "1m", "0s"));
        assertThat(take("left", "two", "1m", "100ms").slug()).isEqualTo("lock-held");
        awaitWaiters("left", 0);

        String body = "{\"holder\":\"three\",\"ttl\":\"1m\",\"wait\":\"10m\"}";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.getOutputStream()
                    .write(
                            ("PUT /v1/locks/left HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer token-of-shop-1234\r\n"
                                            + "Content-Type: application/json\r\nContent-Length: " + body.length()
                                            + "\r\n\r\n" + body)
                                    .getBytes(StandardCharsets.US_ASCII));
            awaitWaiters("left", 1);
        }
        awaitWaiters("left", 0);
    }

    @Test
    void aTransactionKeepsItsLocksUntilItsLastBranchHasEnded() throws Exception {
        TransactionId first = node.newId();
        TransactionId second = node.newId();
        assertThat(lock("shop", first, "\"names\":[\"a\",\"b\"]").json().path("locks"))
                .hasSize(2);
        assertThat(lock("shop", first, "\"names\":[\"a\"]").status()).isEqualTo(200);
        assertThat(lock("shop", second, "\"names\":[\"b\",\"c\"]").slug()).isEqualTo("lock-held");
        assertThat(as("shop", "GET", "/v1/locks/c", null).status())
                .as("all or none")
                .isEqualTo(404);
        Future<Response> waiter =
                callers.submit(() -> lock("shop", second, "\"names\":[\"b\",\"c\"],\"wait\":\"30s\""));
        awaitWaiters("b", 1);

        assertThat(transaction("shop", first, "/commit", BRANCH).text("status")).isEqualTo("committing");
        Response held = as("alice", "GET", "/v1/locks/b", null);
        assertThat(held.text("transaction")).isEqualTo(first.value());
        assertThat(release("alice", "b", token(held)).slug()).isEqualTo("lock-held");
        assertThat(lock("shop", first, "\"names\":[\"d\"]").slug()).isEqualTo("transaction-decided");

        transaction("alice", first, "/branches/1/resolve", "{\"outcome\":\"committed\",\"reason\":\"checked\"}");
        assertThat(waiter.get().status()).isEqualTo(200);
        assertThat(transaction("shop", second, "/commit", "{}").text("status")).isEqualTo("committed");
        assertThat(as("shop", "GET", "/v1/locks/b", null).status()).isEqualTo(404);
    }

    @Test
    void locksAreFreeWhenACommitRespondsAsCompleted() throws IOException {
        try (FixedResultParticipant bank = new FixedResultParticipant("done", "")) {
            as("bank", "PUT", "/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"10m\"}");
            for (int i = 0; i < 10; i++) {
                TransactionId id = node.newId();
                assertThat(lock("shop", id, "\"names\":[\"in-turn\"],\"wait\":\"30s\"")
                                .status())
                        .isEqualTo(200);

                Response commit = node.send(
                        "POST",
                        "/v1/transactions/" + id + "/commit",
                        BRANCH.replace("absent", "bank"),
                        "Authorization",
                        "Bearer token-of-shop-1234",
                        "Content-Type",
                        "application/json",
                        AwaitHeader.NAME,
                        AwaitHeader.COMPLETION);

                assertThat(commit.text("status").equals("committed")
                                && node.log().applied().locks().isHolder(id))
                        .isFalse();
            }
        }
    }

    @Test
    void aStoppingNodeSendsItsWaitersAwayAndKeepsItsLocksAcrossTheRestart() throws Exception {
        Path data = directory.resolve("restarted");
        String body = "{\"holder\":\"%s\",\"ttl\":\"10m\",\"wait\":\"10m\"}";
        long token;
        Future<Response> waiter;
        try (RunningNode stopping = RunningNode.start(data)) {
            token = token(stopping.put("/v1/locks/kept", body.formatted("one")));
            waiter = callers.submit(() -> stopping.put("/v1/locks/kept", body.formatted("two")));
            await().atMost(LIMIT)
                    .until(() -> !stopping.log().applied().locks().waiters().isEmpty());
        }
        assertThat(waiter.get().text("detail")).contains("shutting down");

        try (RunningNode restarted = RunningNode.start(data)) {
            Response kept = restarted.get("/v1/locks/kept");
            assertThat(token(kept)).isEqualTo(token);
            assertThat(kept.json().path("waiters")).isEmpty();
        }
    }

    @Test
    void anOverdueHolderIsAbortedBeforeItsLockPassesOn() {
        TransactionId late = node.newId();
        assertThat(lock("shop", late, "\"names\":[\"overdue\"],\"timeout\":\"300ms\"")
                        .status())
                .isEqualTo(200);

        assertThat(lock("shop", node.newId(), "\"names\":[\"overdue\"],\"wait\":\"30s\"")
                        .status())
                .isEqualTo(200);
        assertThat(transaction("shop", late, "/commit", BRANCH).text("reason")).isEqualTo("deadline-passed");
        assertThat(lock("shop", node.newId(), "\"names\":[\"overdue\"],\"wait\":\"30s\",\"timeout\":\"200ms\"")
                        .text("reason"))
                .isEqualTo("deadline-passed");
    }

    @Test
    void theVictimOfADeadlockStopsWaitingAndLearnsTheCycle() throws Exception {
        TransactionId holder = node.newId();
        TransactionId victim = node.newId();
        lock("shop", holder, "\"names\":[\"cycle\"]");
        Future<Response> waiter = callers.submit(() -> lock("shop", victim, "\"names\":[\"cycle\"],\"wait\":\"30s\""));
        awaitWaiters("cycle", 1);

        node.log()
                .append(List.of(new Command.DecideAbort(victim, AbortReason.DEADLOCK, "x waits for y", List.of())))
                .get();

        assertThat(waiter.get().text("reason")).isEqualTo("deadlock");
        assertThat(waiter.get().text("detail")).contains("deadlock: x waits for y");
    }

    @Test
    void onlyTheOwnerAndOperatorsReachATimedLock() {
        Queue<Command.OfOperator> recorded = node.operatorActions();
        long token = token(take("owned", "one", "1m", "0s"));

        assertThat(as("bank", "PUT", "/v1/locks/owned", "{\"holder\":\"one\",\"ttl\":\"1m\"}")
                        .text("detail"))
                .contains("held by another principal");
        assertThat(as("bank", "GET", "/v1/locks/owned", null).status()).isEqualTo(403);
        assertThat(renew("bank", "owned", "one", token, "1m").status()).isEqualTo(403);
        assertThat(release("bank", "owned", token).status()).isEqualTo(403);
        assertThat(release("alice", "owned", token).status()).isEqualTo(204);
        assertThat(recorded).containsExactly(new Command.RecordAction("alice", "release-lock", "owned", null));
    }

    @Test
    void aCalleeLocksForATransactionWithoutOwningIt() {
        TransactionId begun = node.newId();
        lock("shop", begun, "\"names\":[\"by-shop\"]");
        assertThat(lock("bank", begun, "\"names\":[\"by-bank\"]").status()).isEqualTo(403);
        assertThat(lock("bank", begun, "\"names\":[\"by-bank\"],\"participant\":\"shop\"")
                        .status())
                .isEqualTo(403);
        assertThat(lock("bank", begun, "\"names\":[\"by-bank\"],\"participant\":\"bank\"")
                        .status())
                .isEqualTo(200);

        TransactionId unknown = node.newId();
        assertThat(lock("bank", unknown, "\"names\":[\"first\"],\"participant\":\"bank\"")
                        .status())
                .isEqualTo(200);
        assertThat(transaction("shop", unknown, "/commit", "{}").text("status")).isEqualTo("committed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"customer:bank-a/7", "a b+c%2F;x=1?#", "..\\ü/../😀", "report.json"})
    void anyNameFitsInThePath(String name) {
        String path = new LockName(name).path();

        assertThat(as("shop", "PUT", path, "{\"holder\":\"h\",\"ttl\":\"1m\"}").text("name"))
                .isEqualTo(name);
        assertThat(as("shop", "DELETE", path + "?token=" + token(as("shop", "GET", path, null)), null)
                        .status())
                .isEqualTo(204);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/lock?name=a%2Fb+c%2F", "/v1/locks/a/b%20c/"})
    void queryAndDecodedSlashesReachTheSameLock(String path) {
        long token = token(as("shop", "PUT", path, "{\"holder\":\"h\",\"ttl\":\"1m\"}"));

        assertThat(token(as("shop", "GET", new LockName("a/b c/").path(), null)))
                .isEqualTo(token);
        assertThat(as("bank", "GET", path, null).status()).isEqualTo(403);
        as("shop", "DELETE", path + (path.contains("?") ? "&" : "?") + "token=" + token, null);
        assertThat(as("shop", "GET", path, null).slug()).isEqualTo("lock-not-held");
    }

    @Test
    void usualRequestsBypassSpringMvcAndOthersReachTheSameLock() {
        int before = node.handledByControllers();
        long token = token(take("hot%3A1", "one", "1m", "0s"));
        assertThat(release("shop", "hot:1", token + 1).slug()).isEqualTo("lock-held");
        assertThat(node.handledByControllers()).isLessThanOrEqualTo(before + 1);

        assertThat(token(take("%68ot:1", "one", "1m", "0s"))).isEqualTo(token);
        assertThat(release("shop", "%68ot:1", token).status()).isEqualTo(204);
    }

    @Test
    void locksAreListedInPages() {
        lock("shop", node.newId(), "\"names\":[\"zz1\",\"zz2\",\"zz3\"]");

        Response page = as("alice", "GET", "/v1/locks?after=zz&limit=2", null);
        assertThat(page.json().path("items").findValuesAsString("name")).containsExactly("zz1", "zz2");
        Response last = as("alice", "GET", "/v1/locks?limit=2&after=" + page.text("next"), null);
        assertThat(last.json().path("items").findValuesAsString("name")).containsExactly("zz3");
        assertThat(last.json().has("next")).isFalse();
    }

    @Test
    void badInputIsRejectedWithItsCause() {
        assertThat(take("x".repeat(201), "h", "1m", "0s").text("detail")).contains("1 to 200 characters");
        assertThat(take("x", " ", "1m", "0s").text("detail")).contains("holder is blank");
        assertThat(take("x", "h", "0s", "0s").text("detail")).contains("ttl");
        assertThat(take("x", "h", "8d", "0s").text("detail")).contains("ttl", "at most PT168H", "max-lock-ttl");
        assertThat(take("x", "h", "1m", "-1s").text("detail")).contains("wait");
        assertThat(as("shop", "DELETE", "/v1/locks/x", null).text("detail")).contains("token");
        assertThat(lock("shop", node.newId(), "\"names\":[]").text("detail")).contains("names is empty");
        assertThat(lock("shop", node.newId(), "\"names\":[1]").text("detail")).contains("names[0]");

        TransactionId greedy = node.newId();
        String max = IntStream.range(0, 64).mapToObj(i -> "\"n" + i + "\"").collect(Collectors.joining(","));
        assertThat(lock("shop", greedy, "\"names\":[" + max + "]").status()).isEqualTo(200);
        assertThat(lock("shop", greedy, "\"names\":[\"one-more\"]").slug()).isEqualTo("too-large");
    }

    private static void awaitWaiters(String name, int count) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> node.log()
                                .applied()
                                .locks()
                                .waitersFor(new LockName(name))
                                .size()
                        == count);
    }

    private static long token(Response response) {
        assertThat(response.status()).as(response.response().body()).isEqualTo(200);
        return response.json().path("token").asLong();
    }

    private static Response take(String name, String holder, String ttl, String wait) {
        return as(
                "shop",
                "PUT",
                "/v1/locks/" + name,
                "{\"holder\":\"%s\",\"ttl\":\"%s\",\"wait\":\"%s\"}".formatted(holder, ttl, wait));
    }

    private static Response renew(String principal, String name, String holder, long token, String ttl) {
        return as(
                principal,
                "PUT",
                "/v1/locks/" + name,
                "{\"holder\":\"%s\",\"ttl\":\"%s\",\"token\":%s}".formatted(holder, ttl, token));
    }

    private static Response release(String principal, String name, long token) {
        return as(principal, "DELETE", "/v1/locks/" + name + "?token=" + token, null);
    }

    private static Response lock(String principal, TransactionId id, String fields) {
        return as(principal, "PUT", "/v1/transactions/" + id + "/locks", "{" + fields + "}");
    }

    private static Response transaction(String principal, TransactionId id, String action, String body) {
        return as(principal, "POST", "/v1/transactions/" + id + action, body);
    }

    private static Response as(String principal, String method, String path, @Nullable String body) {
        return node.send(
                method,
                path,
                body,
                "Authorization",
                "Bearer token-of-" + principal + "-1234",
                "Content-Type",
                "application/json");
    }
}
