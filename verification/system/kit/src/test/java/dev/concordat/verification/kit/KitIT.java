package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.requestTo;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withServerError;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/** The production settings name coordinators and a token file that do not exist here. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "server.address=127.0.0.1",
            "concordat.coordinator.urls=not-a-url",
            "concordat.coordinator.token=${UNSET_TOKEN}",
            "concordat.coordinator.token-file=missing"
        })
@ConcordatTest
@Tag("slow")
class KitIT extends Shop.OnPostgres {

    private static final String STOCK = "http://localhost/stock";

    @Autowired
    private Signatures signatures;

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private Shop.Orders orders;

    @Autowired
    private RestClient.Builder builder;

    @LocalServerPort
    private int port;

    @AfterEach
    void deleteOrders(@Autowired JdbcClient jdbc) {
        jdbc.sql("delete from orders").update();
    }

    @Test
    void commitsWithoutACoordinatorProcess() {
        orders.place("book", () -> {});

        assertThat(orders.has("book")).isTrue();
        assertThat(concordat.transactions()).extracting(TransactionView::status).containsExactly("committed");
    }

    @Test
    void sagaIsSuspendedResumedAndCancelled(@Autowired GlobalTransactionTemplate global, @Autowired Shop.Seats seats) {
        TransactionId id = global.execute(GlobalTransactionOptions.DEFAULTS.withSaga(), saga -> {
            seats.reserve("1A");
            return Objects.requireNonNull(saga).suspend();
        });
        assertThat(orders.has("1A")).isTrue();

        assertThatThrownBy(() -> global.execute(GlobalTransactionOptions.DEFAULTS.withResume(id), saga -> {
                    seats.reserve("1B");
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");

        await().until(() -> concordat.cancelledBranches().size() == 2);
        assertThat(orders.has("1A")).isFalse();
    }

    @Test
    void cancelTellsARejectionFromAnExpiry(
            @Autowired GlobalTransactionTemplate global, @Autowired Shop.Seats seats, @Autowired SagaOperations sagas) {
        List<TransactionId> ids = Stream.of("3A", "3B")
                .map(seat -> global.execute(GlobalTransactionOptions.DEFAULTS.withSaga(), saga -> {
                    seats.reserve(seat);
                    return Objects.requireNonNull(saga).suspend();
                }))
                .toList();
        CancelReason rejected = new CancelReason(CancelReason.Kind.REJECTED, "too expensive");
        CancelReason expired = new CancelReason(CancelReason.Kind.EXPIRED, null);

        sagas.abort(ids.get(0), "too expensive");
        concordat.expireSaga(ids.get(1));

        await().until(() -> concordat.cancelledBranches().size() == 2);
        assertThat(Shop.Seats.REASONS).containsEntry("3A", rejected).containsEntry("3B", expired);
        assertThat(ids).map(id -> sagas.find(id).orElseThrow().reason()).containsExactly(rejected, expired);
    }

    @Test
    void sagaStopsAtEachHazardAndMayBeLeftThere() throws Exception {
        CallerTransaction saga = concordat.begin().asSaga();
        List<String> seats = List.of("2A", "2B", "2C");
        for (String seat : seats) {
            saga.mvc().perform(post("/seats/" + seat)).andExpect(status().isOk());
        }
        Shop.Seats.OCCUPIED.addAll(List.of("2A", "2B"));

        concordat.expireSaga(saga.id());
        assertThat(seats).filteredOn(orders::has).containsExactly("2A", "2B");

        concordat.retrySaga(saga.id());
        assertThat(seats).filteredOn(orders::has).containsExactly("2A");
    }

    @Test
    void serviceWithoutIdempotencyKeysHasNoTableForThem(@Autowired JdbcClient jdbc) {
        orders.place("book", () -> {});

        assertThat(jdbc.sql("select tablename from pg_tables")
                        .query(String.class)
                        .list())
                .contains("concordat_fence")
                .doesNotContain("concordat_idempotency");
    }

    @Test
    void scriptedAbortAppliesToOneCommit() {
        concordat.abortNextCommit();

        assertThatThrownBy(() -> orders.place("book", () -> {})).isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(orders.has("book")).isFalse();
        assertThat(orders.prepared()).isZero();

        orders.place("book", () -> {});
        assertThat(orders.has("book")).isTrue();
    }

    @Test
    void lostResponseCommitsWithAnUnknownOutcome() {
        concordat.loseNextCommitResponse();

        assertThatThrownBy(() -> orders.place("book", () -> {})).isInstanceOf(UnknownOutcomeException.class);
        assertThat(orders.has("book")).isTrue();
    }

    @Test
    void lostRequestAbortsWithAnUnknownOutcome() {
        concordat.loseNextCommitRequest();

        assertThatThrownBy(() -> orders.place("book", () -> {})).isInstanceOf(UnknownOutcomeException.class);
        await().until(() -> orders.prepared() == 0);
        assertThat(orders.has("book")).isFalse();
    }

    @Test
    void heldPhaseTwoKeepsTheBranchPrepared() {
        concordat.holdPhaseTwo();

        orders.place("book", () -> {});
        assertThat(orders.has("book")).isFalse();
        assertThat(orders.prepared()).isOne();

        concordat.releasePhaseTwo();
        assertThat(orders.has("book")).isTrue();
    }

    @Test
    void commitOfATestWaitsForAfterCommitCallbacks() throws Exception {
        CallerTransaction transaction = concordat.begin();
        transaction.mvc().perform(post("/announced/book")).andExpect(status().isOk());
        assertThat(Shop.Endpoints.ANNOUNCED).isEmpty();

        transaction.commit();

        assertThat(Shop.Endpoints.ANNOUNCED).containsExactly("book");
    }

    @Test
    void duplicatedCommitIsAcknowledged() {
        concordat.duplicatePhaseTwo();

        orders.place("book", () -> {});

        assertThat(concordat.transactions()).extracting(TransactionView::status).containsExactly("committed");
    }

    @Test
    void listsCancelledAndConfirmedTccBranches(@Autowired Shop.Seats seats) {
        concordat.abortNextCommit();

        assertThatThrownBy(() -> orders.place("book", () -> seats.reserve("1A")))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(concordat.cancelledBranches()).containsExactly("reserve-seat");
        assertThat(concordat.confirmedBranches()).isEmpty();

        orders.place("book", () -> seats.reserve("1A"));
        assertThat(concordat.confirmedBranches()).containsExactly("reserve-seat");
    }

    @Test
    void transactionLockEndsWithItsTransaction() {
        orders.locked("book", () -> orders.place("book", () -> {}));
        orders.locked("book", () -> {});

        assertThat(orders.has("book")).isTrue();
        assertThat(concordat.transactions())
                .hasSize(2)
                .noneMatch(view -> view.status().equals("active"));
    }

    @Test
    void callsAnEndpointAsABranch() throws Exception {
        CallerTransaction transaction = concordat.begin();

        transaction.mvc().perform(post("/orders/book")).andExpect(status().isOk());
        transaction.mvc().perform(post("/orders/sold-out")).andExpect(status().isConflict());
        assertThat(transaction.branches())
                .singleElement()
                .satisfies(held -> assertThat(held.vote()).isNull());
        assertThat(orders.has("book")).isFalse();

        transaction.commit();
        assertThat(orders.has("book")).isTrue();
        assertThat(orders.has("sold-out")).isFalse();
    }

    @Test
    void callsAnAsynchronousEndpoint() throws Exception {
        CallerTransaction transaction = concordat.begin();

        transaction.mvc().perform(post("/later/book")).andExpect(content().string("book"));
        assertThat(orders.has("book")).isFalse();
        transaction.commit();

        assertThat(orders.has("book")).isTrue();
    }

    @Test
    void abortsACallOverHttp() {
        CallerTransaction transaction = concordat.begin();
        RestClient.builder()
                .requestInterceptor(transaction.interceptor())
                .build()
                .post()
                .uri("http://127.0.0.1:{port}/orders/book", port)
                .retrieve()
                .toBodilessEntity();
        assertThat(transaction.branches()).hasSize(1);

        transaction.abort();

        // A branch that was still open would fail the test at its end.
        assertThat(orders.has("book")).isFalse();
        assertThatThrownBy(transaction::commit).isInstanceOf(GlobalTransactionAbortedException.class);
    }

    @Test
    void callsOfAConversationSeeEachOther() throws Exception {
        CallerTransaction transaction = concordat.begin().asConversation();

        transaction.mvc().perform(post("/orders/book"));
        transaction.mvc().perform(post("/orders/pen")).andExpect(content().string("book,pen"));
        transaction.commit();

        assertThat(orders.has("pen")).isTrue();
    }

    @Test
    void conversationWithADiscardedExecutionAborts() throws Exception {
        CallerTransaction transaction = concordat.begin().asConversation();
        transaction.mvc().perform(post("/orders/book"));

        postWithHeader(signatures.sign(TransactionHeader.NAME, unlistedCall(transaction)));

        assertThatThrownBy(transaction::commit)
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        e -> assertThat(e.reason()).isEqualTo("lost-call"));
        assertThat(orders.has("book")).isFalse();
    }

    @Test
    void kitSuppliesASecretSoThatAnUnsignedCallIsRefused() {
        CallerTransaction transaction = concordat.begin();

        assertThatThrownBy(() -> postWithHeader(unlistedCall(transaction))).hasMessageContaining("invalid-signature");
        transaction.commit();
    }

    private static String unlistedCall(CallerTransaction transaction) {
        return "\"" + transaction.id() + "\";timeout=60000;branch=\"9\";prepare=on-request;rules=single-transaction";
    }

    private void postWithHeader(String context) {
        RestClient.create()
                .post()
                .uri("http://127.0.0.1:" + port + "/orders/pen")
                .header(TransactionHeader.NAME, context)
                .retrieve()
                .toBodilessEntity();
    }

    @Test
    void plainStubStandsInForACallee() {
        MockRestServiceServer stub = MockRestServiceServer.bindTo(builder).build();
        stub.expect(requestTo(STOCK)).andRespond(withServerError());
        stub.expect(requestTo(STOCK)).andRespond(withSuccess());
        RestClient stock = builder.build();

        orders.place("book", () -> {
            assertThatThrownBy(() -> reserve(stock)).isInstanceOf(HttpServerErrorException.class);
            reserve(stock);
        });

        assertThat(orders.has("book")).isTrue();
        stub.verify();
    }

    @ParameterizedTest
    @CsvSource({"prepared, committed", "refused, aborted"})
    void stubMayVote(String vote, String status) {
        MockRestServiceServer.bindTo(builder)
                .build()
                .expect(requestTo(STOCK))
                .andRespond(request -> withSuccess()
                        .header(
                                BranchesHeader.NAME,
                                "\"%s\";participant=\"stock\";vote=%s"
                                        .formatted(
                                                TransactionHeader.parse(String.valueOf(Objects.requireNonNull(request)
                                                                .getHeaders()
                                                                .getFirst(TransactionHeader.NAME)))
                                                        .branch(),
                                                vote))
                        .createResponse(request));

        Throwable thrown = catchThrowable(() -> orders.place("book", () -> reserve(builder.build())));

        assertThat(thrown == null).isEqualTo(orders.has("book")).isEqualTo(vote.equals("prepared"));
        assertThat(concordat.transactions()).extracting(TransactionView::status).containsExactly(status);
    }

    private static void reserve(RestClient stock) {
        stock.post().uri(STOCK).retrieve().toBodilessEntity();
    }

    @Test
    void acceptsATestDatabaseWithoutFsync(@Autowired Environment environment) {
        assertThat(environment.getProperty("concordat.participant.unflushed-commits"))
                .isEqualTo("allow");
    }
}
