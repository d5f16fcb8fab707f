package dev.concordat.verification.restcaller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.id.TransactionIds;
import dev.concordat.verification.restcaller.NodeService.Moment;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the Node.js example with a Spring initiator that has the README's settings, and with a plain REST caller. */
@Tag("slow")
class NodeCalleeIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Http HTTP = new Http(LIMIT);
    private static final SharedServers SERVERS = SharedServers.shared();
    private static final Database ORDERS_DATA = SERVERS.createDatabase("node_orders");
    private static final Database STOCK_DATA = SERVERS.createDatabase("node_stock");
    private static final List<AutoCloseable> SERVICES = new ArrayList<>();
    private static final String CONTEXT = "Concordat-Transaction";

    private static NpmProject project;
    private static NodeService stock;
    private static NodeService scripted;
    private static ConfigurableApplicationContext orders;

    private final PlainCaller caller = PlainCaller.begin(SERVERS.coordinator());
    private final String item = UUID.randomUUID().toString();
    private final String reserve = stock.url() + "/reservations/" + item;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        project = NpmProject.build("node", directory);
        for (String script : List.of("concordat/fence.sql", "stock.sql")) {
            SharedServers.execute(
                    STOCK_DATA, Files.readString(project.directory().resolve(script)));
        }
        Files.write(
                project.directory().resolve("scripted.js"),
                new ClassPathResource("node/scripted-service.js").getContentAsByteArray());
        stock = stockInstance();
        scripted = new NodeService(project, "scripted.js", "node-scripted", STOCK_DATA);
        SERVICES.addAll(List.of(stock, scripted));
        scripted.start();

        SharedServers.execute(ORDERS_DATA, EntryService.SCHEMA);
        Map<String, String> settings = Applications.settings("node-orders", ORDERS_DATA);
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        settings.put("concordat.propagation.secrets", NodeService.SECRET);
        settings.put("concordat.propagation.accept-unsigned", "false");
        orders = Applications.start(settings, EntryService.class);
        SERVICES.add(orders);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable service : SERVICES) {
            service.close();
        }
    }

    @BeforeEach
    void addStock() throws IOException {
        SharedServers.execute(STOCK_DATA, "insert into stock values ('" + item + "', 10)");
        if (!stock.isAlive()) {
            stock.start();
        }
    }

    @AfterEach
    void endTransaction() {
        caller.decide("abort", "");
    }

    @Test
    void examplePassesItsLint() throws Exception {
        project.succeed("npm", "run", "lint");
    }

    @Test
    void springInitiatorCommitsBothRowsDespiteAnEarlierFailedCall() {
        order(() -> {
            assertThatThrownBy(() -> post(reserve + "-unknown")).hasMessageContaining("422");
            post(reserve);
            assertThat(reserved()).isZero();
        });

        assertSettled(1, 1);
    }

    @Test
    void secondCallAbortsASpringInitiatorThatCatchesTheError() {
        assertThatThrownBy(() -> order(() -> {
                    post(reserve);
                    assertThatThrownBy(() -> post(reserve)).isInstanceOf(HttpClientErrorException.Conflict.class);
                }))
                .isInstanceOf(RuntimeException.class)
                .hasMessageContaining("one call per transaction");

        assertSettled(0, 0);
    }

    @Test
    void plainCallIsKeptAndCounted() throws Exception {
        HttpResponse<String> response = send("POST", reserve, CONTEXT, caller.context());

        assertThat(response.statusCode()).isEqualTo(201);
        assertThat(header(response, "Concordat-Call"))
                .matches("kept;transaction=\"" + caller.transaction() + "\";call=\"\\w+\"");
        assertThat(header(response, "Cache-Control")).isEqualTo("no-store");
        assertThat(reserved()).isZero();
        commit(1);
        assertSettled(0, 1);
        assertThat(caller.call(reserve).problem()).isEqualTo("409 transaction-committed");
    }

    @Test
    void fenceRowIgnoresTheSearchPathOfTheHandler() {
        SharedServers.execute(
                STOCK_DATA, "create schema tenant; create table tenant.concordat_fence (like concordat_fence)");

        caller.call(script("WRITE;set local search_path = tenant", 200));
        commit(1);

        assertSettled(0, 1);
        assertThat(fence(caller.transaction())).containsExactly("work");
    }

    @Test
    void commitsAfterTheHandlerChangesItsRole() {
        SERVERS.createRole("node_tenant");
        SharedServers.execute(STOCK_DATA, "grant all on all tables in schema public to node_tenant");

        caller.call(script("set local role node_tenant;WRITE", 200));
        commit(1);

        assertSettled(0, 1);
    }

    @Test
    void otherInstanceRefusesASecondCallAndRollsBackTheFirst() throws Exception {
        try (NodeService other = stockInstance()) {
            other.environment().put("COORDINATOR_URLS", ClosedPort.URL + "," + SERVERS.coordinator());
            other.start();
            assertThat(caller.call(reserve).status()).isEqualTo(201);
            stock.kill();

            HttpResponse<String> read = send("GET", other.url() + "/stock/" + item, CONTEXT, caller.context());

            assertThat(read.statusCode()).isEqualTo(409);
            assertThat(caller.commit(1).text("detail")).contains("one call per transaction");
            assertSettled(0, 0);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BEFORE_PREPARE", "AFTER_PREPARE"})
    void killDuringTheCallLeavesNeitherRow(Moment moment) throws IOException {
        stock.killAt(moment);

        assertThatThrownBy(() -> order(() -> post(reserve))).isInstanceOf(ResourceAccessException.class);

        stock.awaitFault();
        assertThat(prepared()).hasSize(moment == Moment.AFTER_PREPARE ? 1 : 0);
        stock.start();
        assertSettled(0, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEFORE_COMMIT", "AFTER_COMMIT"})
    void killDuringTheCommitLeavesBothRows(Moment moment) throws IOException {
        stock.killAt(moment);

        order(() -> post(reserve));

        stock.awaitFault();
        assertThat(reserved()).isEqualTo(moment == Moment.AFTER_COMMIT ? 1 : 0);
        stock.start();
        assertSettled(1, 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEFORE_ROLLBACK", "AFTER_ROLLBACK"})
    void killDuringTheAbortLeavesATombstone(Moment moment) throws IOException {
        stock.killAt(moment);
        caller.call(reserve);

        caller.decide("abort", "");

        stock.awaitFault();
        stock.start();
        assertSettled(0, 0);
        assertThat(fence(caller.transaction())).containsExactly("tombstone");
    }

    @ParameterizedTest
    @CsvSource({"AFTER_PREPARE, 500, 0", "AFTER_REPORT, 201, 1", "AFTER_COMMIT, 201, 1"})
    void callCommitsExactlyIfItSucceededDespiteABrokenConnection(Moment moment, int status, int calls) {
        stock.disconnectAt(moment);

        assertThat(caller.call(reserve).status()).isEqualTo(status);
        commit(calls);

        stock.awaitFault();
        assertSettled(0, calls);
    }

    /** Coordinators also send that order for a branch that has voted, if their log is newer than the transaction. */
    @ParameterizedTest
    @CsvSource({"true, 200, 1", "false, 409, 0"})
    void votesOnAPrepareOrder(boolean called, int status, int reservations) throws Exception {
        String transaction = idAt(Instant.now());
        if (called) {
            send("POST", reserve, CONTEXT, signed(transaction, Instant.now(), ";timeout=30000"));
        }

        HttpResponse<String> response = HTTP.sendJson(
                "POST",
                SERVERS.coordinator().resolve("/v1/transactions/" + transaction + "/commit"),
                "{\"branches\": [{\"branch\": \"1\", \"participant\": \"node-stock\"}]}");

        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(called ? "commit" : "vote-refused");
        assertSettled(0, reservations);
    }

    @Test
    void branchOfAVanishedInitiatorExpiresAndCannotBeRepeated() throws Exception {
        String transaction = idAt(Instant.now());
        String context = signed(transaction, Instant.now(), ";timeout=3000");

        assertThat(header(send("POST", reserve, CONTEXT, context), "Concordat-Branches"))
                .contains("vote=prepared");
        await().atMost(LIMIT).until(() -> fence(transaction).contains("tombstone"));

        assertThat(send("POST", reserve, CONTEXT, context).body()).contains("late or repeated");
        assertSettled(0, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "select 1, 422, 422, failed",
        "WRITE, 422, 422, undone",
        "WRITE, 303, 409, undone",
        "WRITE;select 1/0, 200, 500, undone",
        "WRITE;commit, 200, 500, undone",
        "rollback;WRITE, 200, 500, undone",
        "WRITE;notify changes, 200, 500, undone"
    })
    void failedOrUnsupportedWorkIsNeitherKeptNorCounted(String sql, int returned, int received, String decision)
            throws Exception {
        HttpResponse<String> response = send("POST", script(sql, returned), CONTEXT, caller.context());

        assertThat(response.statusCode()).isEqualTo(received);
        assertThat(header(response, "Concordat-Call")).startsWith(decision + ";");
        commit(0);
        assertSettled(0, 0);
    }

    @Test
    void refusesInvalidAndUnsupportedContexts() throws Exception {
        Instant now = Instant.now();
        String id = idAt(now);
        String timeout = ";timeout=30000";

        assertRefused("", "400 invalid-request");
        assertRefused(signed(id, now, ""), "400 invalid-request");
        assertRefused(signed(id, now, ";steps=\"enlist\"" + timeout), "400 invalid-request");
        assertRefused(signed(idAt(now.plus(Duration.ofHours(2))), now, timeout), "400 id-from-the-future");
        assertRefused("\"" + id + "\";branch=\"1\"" + timeout, "403 invalid-signature");
        assertRefused(signed(id, now, timeout).replace(timeout, ";timeout=40000"), "403 invalid-signature");
        assertRefused(signed(id, now.minusSeconds(301), timeout), "403 invalid-signature");
        assertRefused(caller.context().replace("concordat", "other"), "409 unknown-cluster");
        assertRefused(caller.context().replaceFirst("[0-9a-f]{32}", TicketContext.newTicket()), "403 invalid-ticket");
        assertSettled(0, 0);
    }

    @Test
    void callOutsideATransactionCommitsUnlessItIsMarkedReadOnly() throws Exception {
        String marker = "Concordat-Read-Only";
        String read = stock.url() + "/stock/" + item;

        assertThat(send("GET", read, marker, "?1").statusCode()).isEqualTo(200);
        assertThat(header(send("GET", read, marker, "?1;cut=\"c-1\""), "Concordat-Abort"))
                .contains("not-in-snapshot");
        assertThat(header(send("POST", script("WRITE", 200), marker, "?1"), "Concordat-Abort"))
                .contains("unlisted-host");
        assertThat(reserved()).isZero();

        assertThat(HTTP.send("POST", URI.create(reserve)).statusCode()).isEqualTo(201);
        assertThat(reserved()).isOne();
    }

    @Test
    void doesNotStartWithTheCoordinatorsOfAnotherCluster() throws IOException {
        try (NodeService other = new NodeService(project, "build/service.js", "node-other", STOCK_DATA)) {
            other.environment().put("CLUSTER_ID", "other");

            assertThat(other.tryStart()).contains("not 'other'").doesNotContain("Listening");
        }
    }

    @Test
    void purgesOnlyTheOldRowsOfForgottenTransactions() throws IOException {
        String forgotten = idAt(Instant.now().minus(Duration.ofDays(8)));
        String recent = idAt(Instant.now().minus(Duration.ofDays(6)));
        caller.decide("abort", "");
        insertTombstone(forgotten, 8);
        insertTombstone(recent, 6);
        insertTombstone(caller.transaction(), 8);

        stock.kill();
        stock.start();

        await().atMost(LIMIT).until(() -> fence(forgotten).isEmpty());
        assertThat(fence(recent)).hasSize(1);
        assertThat(fence(caller.transaction())).hasSize(1);
    }

    @Test
    void branchThatWasRolledBackByHandIsAHazardAndTheOnlyViolationInTheAudit() throws Exception {
        order(() -> post(reserve));
        assertSettled(1, 1);
        caller.call(reserve);
        String gid = prepared().get(0);
        SharedServers.execute(STOCK_DATA, "rollback prepared '" + gid + "'");
        commit(1);
        String path = "/v1/transactions/" + caller.transaction();
        await().atMost(LIMIT).until(() -> Applications.get(path).contains("\"hazard\""));
        PlainCaller open = PlainCaller.begin(SERVERS.coordinator(), "{\"timeout\": \"10m\"}", LIMIT);
        open.call(reserve);

        String output = Applications.command(
                SERVERS.coordinator(),
                Map.of("PGPASSWORD", STOCK_DATA.password()),
                "audit",
                "--json",
                "--settle=1s",
                "--user=" + STOCK_DATA.user(),
                "--database=" + STOCK_DATA.url(),
                "--database=" + ORDERS_DATA.url());
        open.decide("abort", "");
        caller.decide(
                "branches/" + gid.split(":", -1)[3] + "/resolve", "{\"outcome\": \"aborted\", \"reason\": \"test\"}");

        // A progress message precedes the report.
        JsonNode audit = JsonMapper.shared().readTree(output.substring(output.indexOf('{')));
        assertThat(audit.at("/databases/0/prepared").asInt()).as("%s", audit).isOne();
        assertThat(audit.path("findings").valueStream())
                .filteredOn(finding -> finding.path("severity").asString().equals("violation")
                        && finding.path("participant").asString("").startsWith("node-"))
                .map(finding -> finding.path("transaction").asString())
                .containsOnly(caller.transaction());
        assertSettled(1, 1);
    }

    private static NodeService stockInstance() throws IOException {
        return new NodeService(project, "build/service.js", "node-stock", STOCK_DATA);
    }

    /** Runs the calls in a transaction of the Spring service, which also inserts a row of its own. */
    private void order(Runnable calls) {
        orders.getBean(GlobalTransactionTemplate.class).execute(transaction -> {
            int rows = orders.getBean(JdbcClient.class)
                    .sql("insert into entry values (?)")
                    .param(item)
                    .update();
            calls.run();
            return rows;
        });
    }

    private static void post(String url) {
        orders.getBean(RestClient.class).post().uri(url).retrieve().toBodilessEntity();
    }

    private void commit(int calls) {
        PlainCaller.Response response = caller.decide("commit", "{\"await\": \"decision\", \"calls\": " + calls + "}");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private String script(String sql, int status) {
        String write = "update stock set available = available - 1 where item = '" + item + "'";
        return scripted.url() + "/?status=" + status + "&sql=" + URLEncoder.encode(sql.replace("WRITE", write), UTF_8);
    }

    private void assertRefused(String context, String problem) {
        assertThat(caller.withContext(context).call(reserve).problem())
                .as(context)
                .isEqualTo(problem);
    }

    /** Waits until every branch has ended and acknowledged, and checks the rows. */
    private void assertSettled(int entries, int reservations) {
        await().atMost(LIMIT).untilAsserted(() -> {
            assertThat(prepared()).isEmpty();
            assertThat(SharedServers.statuses(SERVERS.coordinator(), "node-stock"))
                    .doesNotContain("committing", "aborting");
        });
        assertThat(SharedServers.query(ORDERS_DATA, "select 1 from entry where item = '" + item + "'"))
                .hasSize(entries);
        assertThat(reserved()).isEqualTo(reservations);
    }

    private int reserved() {
        String sql = "select 10 - available from stock where item = '" + item + "'";
        return Integer.parseInt(SharedServers.query(STOCK_DATA, sql).get(0));
    }

    private static List<String> prepared() {
        return SharedServers.query(STOCK_DATA, "select gid from pg_prepared_xacts where database = current_database()");
    }

    private static List<String> fence(String transaction) {
        return SharedServers.query(
                STOCK_DATA, "select kind from concordat_fence where transaction_id = '" + transaction + "'");
    }

    private static void insertTombstone(String transaction, int daysAgo) {
        SharedServers.execute(
                STOCK_DATA,
                "insert into concordat_fence values ('" + transaction + "', '1', 'node-stock', 'tombstone',"
                        + " 'concordat', now() - interval '" + daysAgo + " days')");
    }

    private static String idAt(Instant time) {
        return new TransactionIds(() -> time).next().value();
    }

    /** Returns a context whose further parameters must be in the form and order of the signed message. */
    private static String signed(String transaction, Instant sent, String parameters) throws GeneralSecurityException {
        String context = "\"" + transaction + "\";branch=\"1\";sent=" + sent.getEpochSecond() + parameters;
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(NodeService.SECRET.getBytes(UTF_8), "HmacSHA256"));
        byte[] signature = mac.doFinal(("concordat-transaction:" + context).getBytes(UTF_8));
        return context + ";signature=\"" + HexFormat.of().formatHex(signature) + "\"";
    }

    private static HttpResponse<String> send(String method, String url, String header, String value)
            throws IOException, InterruptedException {
        return HTTP.withHeaders(Map.of(header, value)).send(method, URI.create(url));
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }
}
