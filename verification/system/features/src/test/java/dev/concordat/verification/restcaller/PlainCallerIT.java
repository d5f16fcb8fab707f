package dev.concordat.verification.restcaller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.PlainCaller.Response;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests a plain REST caller against services with the README's settings. The shop has two instances. */
@Tag("slow")
class PlainCallerIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Database SHOP_DATA = createDatabase("rest_shop");
    private static final Database STOCK_DATA = createDatabase("rest_stock");
    private static final List<ConfigurableApplicationContext> SERVICES = new ArrayList<>();

    private static String shop;
    private static String otherShop;
    private static String stock;

    /** An instance of the stock service that has secrets, but not the setting. It sends no inquiries. */
    private static String closedStock;

    private final PlainCaller caller = PlainCaller.begin(SharedServers.shared().coordinator());
    private final String item = UUID.randomUUID().toString();
    private final String add = "/entries/" + item;

    @BeforeAll
    static void start() {
        shop = start("rest-shop", SHOP_DATA, true);
        otherShop = start("rest-shop", SHOP_DATA, true);
        stock = start("rest-stock", STOCK_DATA, true);
        closedStock = start("rest-stock", STOCK_DATA, false);
    }

    @AfterAll
    static void stop() {
        SERVICES.forEach(ConfigurableApplicationContext::close);
    }

    @AfterEach
    void everyBranchEnds() {
        caller.decide("abort", "");
        awaitNoOpenBranch();
    }

    private static void awaitNoOpenBranch() {
        String open = "select pid::text from pg_stat_activity where datname like 'rest\\_%' and state like 'idle in%'"
                + " union select gid from pg_prepared_xacts where database like 'rest\\_%'";
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(SharedServers.query(SHOP_DATA, open)).isEmpty());
    }

    @Test
    void laterCallsSeeEarlierWritesAtAnyInstanceAndAllCommit() {
        assertThat(caller.call(shop + add + "?next=" + closedStock).body()).isEqualTo("1");
        assertThat(caller.call(otherShop + add).body()).isEqualTo("2");
        assertThat(caller.call(stock + add).body()).isEqualTo("2");
        assertThat(caller.call(shop + "/later/" + item).status()).isEqualTo(200);
        assertEntries(0, 0);

        assertThat(caller.decide("commit", "{}").status()).isEqualTo(400);
        assertThat(List.of(caller.commit(4), caller.commit(4)))
                .allSatisfy(response -> assertThat(response.text("decision")).isEqualTo("commit"));

        awaitEntries(3, 2);
        assertThat(caller.call(shop + add).problem()).isEqualTo("409 transaction-committed");
    }

    @Test
    void clientWithGeneratedTypesCommitsBothCallsOrNeither(@TempDir Path directory) throws Exception {
        TypeScriptClient client = TypeScriptClient.build(directory);
        String coordinator = SharedServers.shared().coordinator().toString();

        NpmProject.Result failed = client.transfer(coordinator, shop + add + "?fail=true", stock + add);
        NpmProject.Result committed = client.transfer(coordinator, shop + add, stock + add);

        assertThat(failed.code()).isNotZero();
        assertThat(failed.output()).contains("responded 422");
        assertThat(committed.code()).as(committed.output()).isZero();
        awaitEntries(1, 1);
    }

    @Test
    void abortWithoutABodyOrdersTheRollbackOfNestedWork() {
        caller.call(shop + add + "?next=" + stock);

        Response aborted = caller.decide("abort", "");

        assertThat(aborted.body()).contains("rest-shop", "rest-stock");
        assertThat(caller.call(shop + add).problem()).isEqualTo("409 transaction-aborted");
        assertEntries(0, 0);
    }

    @Test
    void concurrentCallsAllCommit() {
        caller.call(shop + add);
        List<CompletableFuture<Response>> calls = IntStream.range(0, 8)
                .mapToObj(number -> caller.callAsync((number % 2 == 0 ? shop : otherShop) + add + "?next=" + stock, ""))
                .toList();

        assertThat(calls).map(call -> call.join().status()).containsOnly(200);
        assertThat(caller.commit(9).status()).isEqualTo(200);
        awaitEntries(9, 8);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void wrongCountAborts(int calls) {
        caller.call(shop + add);
        caller.call(otherShop + add);

        assertThat(caller.commit(calls).text("detail")).contains("expects " + calls, "have reported 2");
        assertEntries(0, 0);
    }

    @Test
    void failedCallIsLeftOutWithItsNestedWork() {
        caller.call(shop + add);
        assertThat(caller.call(otherShop + add + "?fail=true&next=" + stock).status())
                .isEqualTo(422);

        assertThat(caller.commit(1).status()).isEqualTo(200);

        awaitEntries(1, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void decisionReleasesTheNestedWorkOfAFailedCallWithoutAnInquiry(boolean commits) {
        if (commits) {
            caller.call(otherShop + add);
        }
        assertThat(caller.call(shop + add + "?fail=true&next=" + closedStock).status())
                .isEqualTo(422);

        Response decided = commits ? caller.commit(1) : caller.decide("abort", "");

        assertThat(decided.status()).isEqualTo(200);
        awaitNoOpenBranch();
        assertEntries(commits ? 1 : 0, 0);
    }

    @Test
    void contextThatIsStillAJsonStringJoins() {
        String quoted = '"' + caller.context().replace("\"", "\\\"") + '"';

        assertThat(caller.withContext(quoted).call(shop + add).status()).isEqualTo(200);
        assertThat(caller.commit(1).status()).isEqualTo(200);
        awaitEntries(1, 0);
    }

    @Test
    void nestedWorkOfAFailedCallInACountedBranchAborts() {
        caller.call(stock + add);
        caller.call(shop + add + "?fail=true&next=" + stock);

        assertThat(caller.commit(1).text("detail")).startsWith("lost-call: ").doesNotContain("receipts");
        assertEntries(0, 0);
    }

    @Test
    void callThatEndsAfterTheCommitIsRejectedAndLeavesNothing() throws SQLException {
        caller.call(shop + add);
        CompletableFuture<Response> late;
        try (Connection blocker = STOCK_DATA.connect();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("lock table entry");
            late = caller.callAsync(stock + add, "");
            await().atMost(LIMIT)
                    .until(() -> !SharedServers.query(
                                    STOCK_DATA,
                                    "select 1 from pg_locks where relation = 'entry'::regclass and not granted")
                            .isEmpty());

            assertThat(caller.commit(1).status()).isEqualTo(200);
        }

        assertThat(late.join().status()).isGreaterThanOrEqualTo(400);
        awaitEntries(1, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void successThatCannotCommitBecomesAnAbort(boolean forwarded) {
        caller.call(shop + add);

        Response refused = caller.call((forwarded ? otherShop : shop) + "/rollback-only/" + item);

        assertThat(refused.problem()).isEqualTo("409 transaction-aborted");
        assertThat(List.of(refused, caller.commit(1)))
                .allSatisfy(response -> assertThat(response.text("detail")).contains("rest-shop", "out of stock"));
        assertEntries(0, 0);
    }

    @Test
    void redirectIsNotCountedAndNeverLeadsToAnotherHost() {
        assertThat(caller.call(shop + "/redirect?to=" + add).status()).isEqualTo(307);
        assertThat(caller.call(shop + "/redirect?to=http://elsewhere.invalid/").problem())
                .isEqualTo("409 redirect-in-transaction");

        assertThat(caller.commit(0).status()).isEqualTo(200);
    }

    @Test
    void locksTccAndListenersFollowTheCommit() {
        assertThat(List.of("/locked/", "/reservations/", "/announcements/"))
                .map(path -> caller.call((path.equals("/locked/") ? stock : shop) + path + item)
                        .status())
                .containsOnly(200);
        EntryService service = SERVICES.getFirst().getBean(EntryService.class);
        assertThat(service.announced()).doesNotContain(item);

        assertThat(caller.commit(3).status()).isEqualTo(200);

        awaitEntries(0, 1);
        await().atMost(LIMIT).until(() -> count(SHOP_DATA, item + " confirmed") == 1);
        await().atMost(LIMIT).until(() -> service.announced().contains(item));
        PlainCaller next = PlainCaller.begin(caller.coordinator());
        assertThat(next.call(stock + "/locked/" + item).status()).isEqualTo(200);
        next.decide("abort", "");
    }

    @Test
    void abortCancelsATry() {
        caller.call(shop + "/reservations/" + item);

        caller.decide("abort", "");

        await().atMost(LIMIT).until(() -> count(SHOP_DATA, item + " cancelled") == 1);
    }

    @Test
    void onlyTheUnchangedContextJoins() {
        TicketContext context = TicketContext.parse(caller.context());
        String madeUp = caller.context().replace(context.ticket(), TicketContext.newTicket());

        assertThat(caller.withContext(madeUp).call(shop + add).problem()).isEqualTo("403 invalid-ticket");
        assertThat(caller.withContext(caller.context().replace("concordat", "b"))
                        .call(shop + add)
                        .problem())
                .isEqualTo("409 unknown-cluster");
        assertThat(List.of(caller.transaction(), "null", caller.context().substring(0, 70)))
                .allSatisfy(value -> assertThat(
                                caller.withContext(value).call(shop + add).text("detail"))
                        .contains("nothing was done", "POST /v1/transactions"));
        assertThat(caller.call(closedStock + add).text("detail")).contains("concordat.propagation.accept-tickets");
        assertThat(caller.commit(0).status()).isEqualTo(200);
        assertEntries(0, 0);
    }

    @Test
    void madeUpTicketsDoNotKeepARealOneOut() {
        PlainCaller intruder = caller.withContext(caller.context().replaceAll("ticket=.*", "ticket=" + "0".repeat(32)));
        List<CompletableFuture<Response>> flood = IntStream.range(0, 150)
                .mapToObj(number -> intruder.callAsync(shop + add, ""))
                .toList();

        assertThat(caller.call(shop + add).status()).isEqualTo(200);

        assertThat(caller.commit(1).status()).isEqualTo(200);
        assertThat(flood).map(call -> call.join().status()).doesNotContain(200);
        awaitEntries(1, 0);
    }

    private void awaitEntries(int inShop, int inStock) {
        await().atMost(LIMIT).untilAsserted(() -> assertEntries(inShop, inStock));
    }

    private void assertEntries(int inShop, int inStock) {
        assertThat(List.of(count(SHOP_DATA, item), count(STOCK_DATA, item))).containsExactly(inShop, inStock);
    }

    private static int count(Database database, String item) {
        return SharedServers.query(database, "select 1 from entry where item = '" + item + "'")
                .size();
    }

    private static Database createDatabase(String name) {
        Database database = SharedServers.shared().createDatabase(name);
        SharedServers.execute(database, EntryService.SCHEMA);
        return database;
    }

    private static String start(String participant, Database database, boolean acceptsTickets) {
        int port = Ports.free();
        Map<String, String> settings = Applications.settings(participant, database);
        settings.put("spring.main.web-application-type", "servlet");
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(port));
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        settings.put("concordat.propagation.secrets", "0123456789abcdef0123456789abcdef");
        settings.put("concordat.propagation.accept-unsigned", "false");
        if (!acceptsTickets) {
            settings.put("concordat.propagation.accept-tickets", "false");
            settings.put("concordat.recovery.grace", "10m");
        }
        SERVICES.add(Applications.start(settings, EntryService.class));
        return "http://127.0.0.1:" + port;
    }
}
