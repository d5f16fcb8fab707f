package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.coordinator.cli.Shell;
import dev.concordat.coordinator.log.BackupCodec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OriginHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the operator's commands against a running node. */
@Tag("slow")
class OperatorShellTest {

    private static final JsonMapper JSON = new JsonMapper();

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(
                directory.resolve("data"),
                "--concordat.security.operator-token=0perator-0perator",
                RunningNode.OLD_LOG);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** The exit code and output of a command. */
    private record CommandResult(int code, String out, String err) {

        JsonNode json() {
            return JSON.readTree(out);
        }
    }

    private static CommandResult run(Map<String, String> environment, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--coordinator=" + node.base());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Shell.run(
                all,
                environment,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new CommandResult(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static CommandResult run(String... words) {
        return run(Map.of("CONCORDAT_TOKEN", "0perator-0perator"), words);
    }

    /** A participant that returns the same result for every commit. */
    private static final class Bank implements AutoCloseable {

        private final HttpServer server;
        private final String name;
        private volatile String result;

        Bank(String name, String result) throws IOException {
            this.name = name;
            this.result = result;
            this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", this::respond);
            server.start();
            node.put(
                    "/v1/participants/" + name + "/instances/1",
                    "{\"url\":\"http://127.0.0.1:" + server.getAddress().getPort() + "\",\"ttl\":\"PT1H\"}");
        }

        private void respond(HttpExchange exchange) throws IOException {
            JsonNode call = JSON.readTree(exchange.getRequestBody().readAllBytes());
            StringBuilder results = new StringBuilder();
            call.path("branches")
                    .forEach(branch -> results.append(results.isEmpty() ? "" : ",")
                            .append("{\"transaction\":\"%s\",\"branch\":\"%s\",\"result\":\"%s\",\"detail\":\"no row\"}"
                                    .formatted(
                                            branch.path("transaction").asString(),
                                            branch.path("branch").asString(),
                                            result)));
            byte[] body = ("{\"results\":[" + results + "]}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        }

        String commit() {
            TransactionId id = node.newId();
            assertThat(node.post(
                                    "/v1/transactions/" + id + "/commit",
                                    "{\"await\":\"decision\",\"branches\":[{\"branch\":\"1\",\"participant\":\"" + name
                                            + "\",\"vote\":\"prepared\"}]}")
                            .status())
                    .isEqualTo(200);
            return id.value();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    @Test
    void locksShowsHoldersWaitersAndDeadlocks() throws Exception {
        assertThat(run("locks").out()).isEqualTo("No lock is held.\n");
        node.put("/v1/locks/report", "{\"holder\":\"job-7\",\"ttl\":\"10m\"}");
        node.log()
                .append(List.of(new Command.Locking(
                        1,
                        new LockOperation.AcquireTimed(
                                new LockName("report"),
                                new LockHolder.Timed("job-8", ""),
                                Duration.ofMinutes(1),
                                Duration.ofMinutes(5)))))
                .get();

        assertThat(run("locks").out())
                .containsPattern("report +held +job-7 +- +[0-9]+ .*min\n +waiting +job-8 .*min\n");
        assertThat(run("locks", "--after=report", "--json").json().path("items"))
                .isEmpty();

        TransactionId older = node.idAt(System.currentTimeMillis() - 1_000);
        TransactionId victim = node.newId();
        node.lockInOppositeOrder(older, victim);
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(run("locks").out()).contains("Recent deadlocks:", "aborted " + victim));
        assertThat(node.post("/v1/transactions/" + older + "/abort", "{}").status())
                .isEqualTo(200);
    }

    private static void awaitState(String transaction, String state) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .until(() -> run("show", transaction, "--json")
                        .json()
                        .path("branches")
                        .path(0)
                        .path("state")
                        .asString("")
                        .equals(state));
    }

    @Test
    void stuckTransactionCanBeFoundDiagnosedAndResolved() throws IOException {
        try (Bank bank = new Bank("north", "hazard")) {
            String transaction = bank.commit();
            awaitState(transaction, "hazard");

            CommandResult status = run("status");
            assertThat(status.code()).isEqualTo(3);
            assertThat(status.out()).contains("n1 leads, 1 of 1 node up", "VIOLATION  north", " show " + transaction);
            assertThat(run("list", "--participant=north").out()).contains(transaction, "north (HAZARD)");
            assertThat(run("show", transaction).out())
                    .contains("no row", " retry " + transaction, " resolve " + transaction);

            CommandResult failed = run("retry", transaction);
            assertThat(failed.code()).isEqualTo(3);
            assertThat(failed.out()).startsWith("Retried, and 1 branch did not do it: north.");

            CommandResult resolved =
                    run("resolve", transaction, "1", "--outcome=committed", "--reason=the row is there");
            assertThat(resolved.code()).as(resolved.err()).isZero();
            assertThat(resolved.err()).contains("this cannot be undone");
            assertThat(resolved.out()).contains("counts as committed", "the row is there");

            String second = bank.commit();
            awaitState(second, "hazard");
            bank.result = "done";
            CommandResult retried = run("retry", second);
            assertThat(retried.code()).isZero();
            assertThat(retried.out()).startsWith("Done: every branch has acknowledged.");

            CommandResult doctor = run("doctor", "--json");
            assertThat(doctor.json().path("findings").valueStream())
                    .noneMatch(finding -> finding.path("subject").asString().equals("north"));
        }
    }

    @Test
    void doctorCommandNamesAParticipantThatIsDown() throws IOException {
        Bank bank = new Bank("south", "done");
        node.send("DELETE", "/v1/participants/south/instances/1", null);
        bank.close();
        String transaction = bank.commit();

        CommandResult doctor = run("doctor");

        assertThat(doctor.code()).isEqualTo(4);
        assertThat(doctor.out())
                .contains("WARNING  south", "No instance of it is up, and it owes 1 branch", " show " + transaction);
        CommandResult retried = run("retry", transaction);
        assertThat(retried.code()).isEqualTo(4);
        run("resolve", transaction, "1", "--outcome=aborted", "--reason=its database is gone");
    }

    private static String inquire(TransactionId id) {
        return node.post(
                        "/v1/outcomes",
                        "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\",\"participant\":\"east\"}]}")
                .json()
                .path("outcomes")
                .path(0)
                .path("outcome")
                .asString();
    }

    private static String scrape() {
        return node.get("/actuator/prometheus").response().body();
    }

    @Test
    void branchOfAnUnknownTransactionIsListedUntilThePrintedCommandAbortsIt() {
        TransactionId id = node.newId();
        assertThat(inquire(id)).isEqualTo("pending");

        CommandResult status = run("status");
        assertThat(status.code()).isNotZero();
        assertThat(status.out()).contains("at east", " abort " + id).doesNotContain("Nothing is in doubt");
        assertThat(run("doctor").out()).contains(" abort " + id).doesNotContain("Nothing is wrong");
        assertThat(scrape()).containsPattern("(?m)^concordat_branches_undecided(\\{.*})? 1.0$");

        CommandResult aborted = run("abort", id.value());

        assertThat(aborted.code()).as(aborted.err()).isZero();
        assertThat(run("status").out()).doesNotContain(id.value());
        assertThat(scrape()).containsPattern("(?m)^concordat_branches_undecided(\\{.*})? 0.0$");
        assertThat(inquire(id)).isEqualTo("abort");
        assertThat(run("show", id.value(), "--json").json().path("status").asString())
                .isEqualTo("aborted");
    }

    @Test
    void showNamesTheBranchesThatTheCommitOmitted() {
        String id = node.post("/v1/transactions", "{}").text("transaction");
        node.post("/v1/transactions/" + id + "/commit", "{}");
        assertThat(run("show", id).out()).contains("its commit listed no branch", "Nothing: it has ended");

        inquire(TransactionId.parse(id));

        assertThat(run("show", id).out())
                .contains("Branch 1 of east was rolled back, because the commit omitted it.")
                .doesNotContain("Nothing: it has ended");
    }

    @Test
    void openTransactionIsShownWithItsMethodAndHolders() {
        String id = node.newId().value();
        node.post("/v1/undecided", """
                {"participant":"orders","instance":"o1","transactions":[
                  {"transaction":"%s","initiator":"orders","name":"%s","holders":["orders/o1","stock/s2"]}]}
                """.formatted(id, "Checkout.pay"));

        for (CommandResult result : List.of(run("show", id), run("doctor"), run("status"))) {
            assertThat(result.out().replaceAll("\\s+", " "))
                    .containsPattern("begun by Checkout.pay in orders \\d+ s ago, held at orders/o1, stock/s2")
                    .contains(" abort " + id)
                    .doesNotContain("prepared");
        }

        assertThat(run("abort", id).code()).isZero();
        assertThat(run("doctor").out()).doesNotContain(id);
        assertThat(run("show", id).out()).contains("may still hold its locks").doesNotContain("everywhere");
    }

    @Test
    void abortReachesAParticipantThatAlsoInquiresAboutAnIdFromTheFuture() {
        String id = node.newId().value();
        run("abort", id);

        JsonNode response = node.post("/v1/outcomes", """
                {"inquiries":[{"transaction":"7ZZZZZZZZZZZZZZZZZZZZZZZZZ","branch":"1","expired":true},
                  {"transaction":"%s","branch":"1"}]}
                """.formatted(id)).json();

        assertThat(response.findValuesAsString("outcome")).containsExactly("pending", "abort");
    }

    @Test
    void statusAndDoctorNameASilentHolderThatNoSiblingReplaces() {
        String id = node.newId().value();
        String lease = "/v1/participants/frozen/instances/f1";
        node.send(
                "PUT",
                lease,
                "{\"channel\":\"f1\",\"ttl\":\"PT1S\"}",
                "Content-Type",
                "application/json",
                "Authorization",
                "Bearer 0perator-0perator");
        node.post(
                "/v1/transactions/" + id + "/abort",
                "{\"branches\":[{\"branch\":\"1\",\"participant\":\"frozen\",\"instance\":\"f1\"}]}");

        try {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(List.of(run("status"), run("doctor")))
                            .allSatisfy(result -> assertThat(result.out().replaceAll("\\s+", " "))
                                    .contains("Instance f1 has stopped renewing its lease while it held " + id)));
        } finally {
            run("resolve", id, "1", "--outcome=aborted", "--reason=the process was stopped");
            node.send("DELETE", lease, "", "Authorization", "Bearer 0perator-0perator");
        }
    }

    @Test
    void abortLeavesACommittedTransactionAndContinuesWithTheOthers() throws IOException {
        try (Bank bank = new Bank("west", "done")) {
            String committed = bank.commit();
            awaitState(committed, "committed");
            TransactionId open = node.newId();

            assertThat(run("abort", committed).code()).isEqualTo(1);
            assertThat(run("abort", committed, open.value()).code()).isEqualTo(4);

            assertThat(run("show", committed, "--json").json().path("status").asString())
                    .isEqualTo("committed");
            assertThat(inquire(open)).isEqualTo("abort");
        }
    }

    @Test
    void errorForANonOperatorExplainsTheRequiredAccess() {
        TransactionId id = node.newId();
        node.post("/v1/transactions/" + id + "/abort", "{}");

        CommandResult refused = run(Map.of(), "retry", id.value());

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err().lines()).singleElement().asString().contains("operator", "CONCORDAT_TOKEN");
    }

    @Test
    void backupKeepsOnlyCompleteFilesAndOverwritesOnlyWithForce() throws IOException {
        Path file = directory.resolve("saved");

        assertThat(run("backup", "--to=" + file).code()).isZero();
        assertThat(BackupCodec.isIntact(file)).isTrue();
        Files.writeString(file, "mine");
        assertThat(run("backup", "--to=" + file).err()).contains("--force");
        assertThat(file).hasContent("mine");
        assertThat(run("backup", "--to=" + file, "--force").code()).isZero();
        assertThat(BackupCodec.isIntact(file)).isTrue();
        assertThat(run(Map.of(), "backup", "--to=" + file + "2").err().lines())
                .singleElement()
                .asString()
                .contains("operator");
        try (var left = Files.list(directory)) {
            assertThat(left.map(path -> String.valueOf(path.getFileName()))).containsExactlyInAnyOrder("data", "saved");
        }
    }

    @Test
    void theClusterIsShownWithDisksAndBuilds() {
        JsonNode cluster = run("cluster", "--json").json();

        assertThat(cluster.path("leader").asString()).isEqualTo("n1");
        assertThat(cluster.path("nodes").path(0).path("diskFree").asLong(0)).isPositive();
        assertThat(cluster.path("nodes").path(0).path("condition").asString()).isEqualTo("ready");
        assertThat(cluster.has("lostUntil")).isFalse();
        assertThat(run("cluster").out()).contains("n1 leads", " GB", "ready");
    }

    @Test
    void listAndShowHaveTheNameTheInitiatorAndTheCause() {
        String id = node.newId().value();
        String cause = "the work failed: com.example." + "deep.".repeat(30) + "NotFound";
        node.send(
                "POST",
                "/v1/transactions/" + id + "/abort",
                "{\"reason\":\"requested: " + cause + "\"}",
                "Content-Type",
                "application/json",
                "Authorization",
                "Bearer 0perator-0perator",
                OriginHeader.NAME,
                "\"Orders.place\";initiator=\"orders\"");

        assertThat(run("list", "--name=Orders.place").out()).containsPattern(id + " .* Orders.place +orders +" + cause);
        assertThat(run("show", id).out())
                .contains("(Orders.place)", " by orders", "Cause: " + cause, "abort-decided: requested: " + cause);
        assertThat(run("show", id, "--json").json().path("initiator").asString())
                .isEqualTo("orders");
    }

    @Test
    void listKeepsItsColumnsInPlaceForAnAbortWithoutAName() {
        String id = node.newId().value();
        node.send(
                "POST",
                "/v1/transactions/" + id + "/abort",
                "{\"reason\":\"sold out\"}",
                "Content-Type",
                "application/json",
                "Authorization",
                "Bearer 0perator-0perator");

        assertThat(run("list", "--status=aborted").out())
                .containsPattern("^transaction +status +age +branches +waits for +name +initiator +reason\n")
                .containsPattern(id + " +aborted .* 0 +- +- +- +aborted by operator at 127.0.0.1: sold out\n");
    }

    @Test
    void explainsUnknownTransactionsAndStatusesToTheOperator() {
        assertThat(run("show", node.newId().value()).err())
                .contains("No coordinator knows the transaction", "search the log of the service that began it");
        assertThat(run("show", node.idAt(1_600_000_000_000L).value()).err()).contains("no longer known", " audit ");
        assertThat(run("list", "--status=comitted").err().lines())
                .singleElement()
                .asString()
                .contains("none of active");
    }
}
