package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.sample.driver.EffectAudit;
import dev.concordat.verification.e2e.TurnTraps.Fate;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Holds the approvals of many sagas, each at another point of its turn, and kills processes. Every saga must then be approved
 * exactly once.
 */
@Tag("campaign")
class ApprovalKillsIT {

    private static final long CENTS = 1_000;
    private static final TurnTraps TRAPS = new TurnTraps();
    private static final List<FaultProxy> PROXIES = new ArrayList<>();
    private static final JsonClient HTTP = new JsonClient();

    private static Stack stack;

    /** The requests of a turn, in their order. */
    private enum Point {
        RESUME,
        ENLIST_FEE,
        DEBIT,
        CREDIT,
        ENLIST_RECORD,
        COMMIT;

        BiPredicate<String, String> of(String saga, int account) {
            return (path, body) -> switch (this) {
                case RESUME -> path.endsWith(saga + "/resume");
                case ENLIST_FEE -> path.endsWith(saga + "/branches") && body.contains("0tcc");
                case DEBIT -> path.equals("/accounts/" + account + "/held-debits");
                case CREDIT -> path.equals("/accounts/" + account + "/entries");
                case ENLIST_RECORD -> path.endsWith(saga + "/branches") && body.contains("0guard");
                case COMMIT -> path.endsWith(saga + "/commit") || (path.equals("/v1/commits") && body.contains(saga));
            };
        }
    }

    private record HeldTurn(
            String name, String saga, int account, TurnTraps.Hold hold, List<CompletableFuture<Integer>> statuses) {}

    @BeforeAll
    static void start() throws IOException {
        StackPorts ports = StackPorts.free(3);
        List<String> coordinators = new ArrayList<>();
        for (int port : ports.coordinators()) {
            coordinators.add(proxy(port));
        }
        Map<String, List<String>> extra = new HashMap<>(EffectAudit.ENABLED);
        extra.put(
                "transfer",
                List.of(
                        "--spring.profiles.active=fees,approvals",
                        "--concordat.coordinator.urls=" + String.join(",", coordinators),
                        "--spring.http.clients.read-timeout=20s",
                        "--transfer.banks.bank-a=" + proxy(ports.bankA()),
                        "--transfer.banks.bank-b=" + proxy(ports.bankB())));
        Path repository = Path.of(System.getProperty("test.repository", "../../.."));
        stack = Stack.prepare(new StackPlan(repository, Path.of("target/approval-logs"), ports, extra));
        stack.processes().forEach(JavaProcess::start);
        stack.processes().forEach(JavaProcess::awaitReady);
        // The first turn loads classes in six processes, and would outlast the holds of the others.
        String first = request(100);
        eventually().until(() -> approve(first) == 204);
    }

    private static String proxy(int target) throws IOException {
        int port = Ports.free();
        PROXIES.add(new FaultProxy(port, URI.create("http://127.0.0.1:" + target), TRAPS));
        return "http://127.0.0.1:" + port;
    }

    @AfterAll
    static void stop() {
        TRAPS.disconnectAll();
        PROXIES.forEach(FaultProxy::close);
        stack.close();
    }

    @Test
    void rejectionReleasesTheFundsAndKeepsItsReason() throws SQLException {
        String saga = request(99);
        assertThat(heldCents()).isEqualTo(CENTS);
        String all = "{\"from\":\"bank-a/99\",\"to\":\"bank-b/99\",\"amount\":\"1000.00\"}";
        assertThat(HTTP.post(url("/transfers"), all).slug()).isEqualTo("insufficient-funds");

        assertThat(HTTP.post(url("/approvals/" + saga + "/reject"), "{\"reason\":\"über <b>Budget</b>\"}")
                        .status())
                .isEqualTo(204);

        awaitStatus(saga, "rejected");
        assertThat(find(saga).path("reason").asString()).isEqualTo("über <b>Budget</b>");
        assertThat(approve(saga)).isEqualTo(409);
        assertThat(heldCents()).isZero();
    }

    @Test
    void everySagaIsApprovedOnceAfterTheServiceAndTheLeaderAreKilled() throws Exception {
        killAtEveryPoint(List.of(stack.transfer(), leader()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"transfer", "leader", "bank-a", "transfer bank-a bank-b leader"})
    void everySagaIsApprovedOnceAfterOtherKills(String victims) throws Exception {
        killAtEveryPoint(Stream.of(victims.split(" "))
                .map(name -> stack.processes().stream()
                        .filter(process -> process.name().equals(name))
                        .findFirst()
                        .orElseGet(ApprovalKillsIT::leader))
                .toList());
    }

    private static void killAtEveryPoint(List<JavaProcess> victims) throws Exception {
        Map<String, Long> expected = new HashMap<>(stack.ledgers().balances());
        List<HeldTurn> turns = holdTurns();
        victims.forEach(JavaProcess::kill);
        TRAPS.disconnectAll();
        victims.forEach(JavaProcess::start);
        victims.forEach(JavaProcess::awaitReady);

        for (HeldTurn turn : turns) {
            awaitStatus(turn.saga(), "waiting", "approved");
            turn.hold().deliverIfLate();
        }
        for (HeldTurn turn : turns.reversed()) {
            approveTwiceAtOnce(turn);
            expected.merge("bank-a/" + turn.account(), -CENTS, Long::sum);
            expected.merge("bank-b/" + turn.account(), CENTS, Long::sum);
        }

        eventually().untilAsserted(() -> assertThat(stack.ledgers().prepared()).isEmpty());
        assertThat(stack.ledgers().balances()).isEqualTo(expected);
        assertThat(stack.ledgers().audit().violations()).isEmpty();
        assertThat(heldCents()).isZero();
        long transfers = stack.ledgers().recorded().size();
        eventually()
                .untilAsserted(() -> assertThat(EffectAudit.of(stack.transfer().url()))
                        .isEqualTo(new EffectAudit(transfers, 0, 0, 0)));
    }

    /** Begins all sagas first, so that the holds are short. */
    private static List<HeldTurn> holdTurns() {
        List<HeldTurn> turns = new ArrayList<>();
        for (Point point : Point.values()) {
            for (Fate fate : Fate.values()) {
                int account = turns.size() + 1;
                String saga = request(account);
                TurnTraps.Hold hold = TRAPS.hold(point.of(saga, account), fate);
                turns.add(new HeldTurn(point + " " + fate, saga, account, hold, new ArrayList<>()));
            }
        }
        for (HeldTurn turn : turns) {
            turn.statuses().add(approveAsync(turn.saga()));
            eventually().alias(turn.name()).until(turn.hold()::isCaught);
        }
        return turns;
    }

    /** The interrupted request may have committed without a response, so at most one request reports the approval. */
    private static void approveTwiceAtOnce(HeldTurn turn) {
        eventually().alias(turn.name()).until(() -> {
            String status = find(turn.saga()).path("status").asString("");
            assertThat(status).as(turn.name()).isNotIn("rejected", "expired", "failed");
            if (status.equals("waiting")) {
                List<CompletableFuture<Integer>> both = List.of(approveAsync(turn.saga()), approveAsync(turn.saga()));
                turn.statuses().addAll(both);
                both.forEach(CompletableFuture::join);
            }
            return status.equals("approved");
        });
        assertThat(approve(turn.saga())).as(turn.name()).isEqualTo(409);
        assertThat(turn.statuses())
                .as(turn.name())
                .filteredOn(status -> status.join() == 204)
                .hasSizeLessThan(2);
    }

    private static String request(int account) {
        JsonClient.Response response = HTTP.post(
                url("/approvals"),
                "{\"from\":\"bank-a/%d\",\"to\":\"bank-b/%d\",\"amount\":\"10.00\"}".formatted(account, account));
        assertThat(response.status()).as(response.text()).isEqualTo(201);
        return response.json().path("id").asString();
    }

    private static int approve(String saga) {
        return HTTP.post(url("/approvals/" + saga + "/approve"), "").status();
    }

    private static CompletableFuture<Integer> approveAsync(String saga) {
        return CompletableFuture.supplyAsync(() -> approve(saga), Thread::startVirtualThread);
    }

    private static JsonNode find(String saga) {
        return HTTP.get(url("/approvals/" + saga)).json();
    }

    private static void awaitStatus(String saga, String... statuses) {
        eventually()
                .untilAsserted(() -> assertThat(find(saga).path("status").asString(""))
                        .as(saga)
                        .isIn(List.of(statuses)));
    }

    private static long heldCents() throws SQLException {
        var bank = stack.bankDatabase(0);
        try (Connection connection = DriverManager.getConnection(bank.url(), bank.user(), bank.password());
                Statement statement = connection.createStatement();
                ResultSet sum = statement.executeQuery("select sum(held_cents) from account")) {
            sum.next();
            return sum.getLong(1);
        }
    }

    private static JavaProcess leader() {
        return eventually()
                .until(new Cluster(stack.coordinators())::leader, Optional::isPresent)
                .orElseThrow();
    }

    private static URI url(String path) {
        return stack.transfer().url().resolve(path);
    }

    private static ConditionFactory eventually() {
        return await().atMost(Sample.LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(50));
    }
}
