package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CancelTurnRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.ResumeRequest;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TimedLockRequest;
import dev.concordat.protocol.TransactionLocksRequest;
import dev.concordat.protocol.internal.CallReport;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.TicketRequest;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import dev.concordat.test.internal.coordinator.Transactions;
import dev.concordat.verification.support.Http;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The part of the wire contract that the starter relies on. Both coordinators must pass it. */
abstract class CoordinatorContract {

    private static final Http HTTP = new Http(Duration.ofSeconds(30)).withToken(RealCoordinator.TOKEN);

    private final String id = Transactions.newId().value();
    private final String path = "/v1/transactions/" + id;
    private final String participant = "p" + id.toLowerCase(Locale.ROOT);
    private final String lease = "/v1/participants/" + participant + "/instances/i-1";

    abstract URI url();

    record Reply(int status, JsonValue body) {
        String text(String field) {
            return body.path(field).asString("");
        }

        String problem() {
            return (status + " " + ProblemType.slugOf(text("type")) + " " + text("reason")).strip();
        }
    }

    @BeforeEach
    void register() {
        Reply reply = send("PUT", lease, new LeaseRequest(null, Duration.ofMinutes(1), "i-1", null));

        assertThat(reply.text("cluster")).isEqualTo(RealCoordinator.CLUSTER);
        assertThat(reply.text("channel")).isEqualTo("i-1");
    }

    @Test
    void commitIsDeliveredUntilItIsDone() {
        var reply = commitAsync(branch("1", "prepared"), branch("2", "read-only"));

        execute("commit", "retry");
        assertThat(reply.join().status()).isEqualTo(200);
        assertThat(send("GET", path, null).text("status")).isEqualTo("committing");
        assertThat(listed().path("inDoubt").asInt(-1)).isOne();
        execute("commit", "done");

        awaitStatus("committed");
        assertThat(states()).containsExactly("committed", "read-only");
        assertThat(listed().path("inDoubt").asInt(-1)).isZero();
    }

    @Test
    void commitIsFinal() {
        var reply = commitAsync(branch("1", "prepared"));
        execute("commit", "done");
        assertThat(reply.join().text("decision")).isEqualTo("commit");

        assertThat(commit(branch("1", "prepared")).text("decision")).isEqualTo("commit");
        assertThat(commit(branch("1", "prepared"), branch("2", "prepared")).problem())
                .isEqualTo("409 branch-conflict");
        assertThat(send("POST", path + "/abort", Map.of()).problem()).isEqualTo("409 transaction-committed");
        assertThat(send("POST", path + "/branches", branch("3", "prepared")).problem())
                .isEqualTo("409 transaction-decided");
        assertThat(outcome("1", true, participant)).isEqualTo("commit");
        assertThat(outcome("1", false, "another")).isEqualTo("abort");
        assertThat(outcome("9", false, participant)).isEqualTo("abort");
    }

    @Test
    void abortIsDeliveredAndFinal() {
        var reply =
                async(() -> send("POST", path + "/abort", new AbortRequest("no", List.of(branch("1", "prepared")))));
        execute("abort", "done");

        assertThat(reply.join().text("decision")).isEqualTo("abort");
        awaitStatus("aborted");
        assertThat(commit(branch("1", "prepared")).problem()).isEqualTo("409 transaction-aborted requested");
        assertThat(outcome("1", false, participant)).isEqualTo("abort");
    }

    @Test
    void sagaRollsBackAndThenCancelsLastFirstUntilAHazard() {
        beginSaga(Duration.ofMinutes(5), "1", "2", "3");
        var reply =
                async(() -> send("POST", path + "/abort", new AbortRequest("no", List.of(branch("4", "prepared")))));

        execute("4", "abort", "done");
        assertThat(outcome("2", true, participant)).isEqualTo("pending");
        execute("3", "abort", "done");
        execute("2", "abort", "hazard");

        assertThat(reply.join().text("decision")).isEqualTo("abort");
        await().until(this::states, List.of("enlisted", "hazard", "aborted", "aborted")::equals);
        assertThat(outcome("2", true, participant)).isEqualTo("pending");
        assertThat(outcome("1", true, participant)).isEqualTo("pending");
    }

    @Test
    void suspendedLongSagaRejectsPreparedBranchesAndCancelsStepsWithoutAVote() {
        beginSaga(Duration.ofDays(30), "1");
        suspend(0, null);
        assertThat(send("POST", path + "/branches", branch("2", "prepared")).problem())
                .isEqualTo("409 saga-conflict");

        var reply = commitAsync();
        execute("abort", "done");

        assertThat(reply.join().text("decision")).isEqualTo("commit");
        awaitStatus("committed");
    }

    @Test
    void requestsTakeTurnsInASaga() {
        beginSaga(Duration.ofDays(30), "1");

        assertThat(List.of(resume(1, "a"), suspend(0, null, branch("1", "prepared")), suspend(0, null)))
                .containsExactly(409, 200, 200);
        assertThat(send("GET", "/v1/sagas/" + id, null).text("state")).isEqualTo("suspended");
        assertThat(List.of(resume(1, "a"), resume(1, "a"), resume(1, "b"), suspend(1, "b"), suspend(0, null)))
                .containsExactly(200, 200, 409, 409, 200);
        assertThat(send("GET", "/v1/sagas/" + id, null).text("state")).isEqualTo("running");
        assertThat(List.of(suspend(1, "a"), resume(1, "a"), suspend(2, "late"), resume(2, "late"), resume(3, "c")))
                .containsExactly(200, 409, 200, 409, 200);
        assertThat(states()).containsExactly("prepared");
    }

    @Test
    void resumeAbortsASagaWhoseTurnHasExpired() {
        beginSaga(Duration.ofDays(30));
        suspend(0, null);
        send("POST", "/v1/sagas/" + id + "/resume", new ResumeRequest(1, "a", Duration.ofMillis(1)));

        await().until(() ->
                resume(0, "b") == 409 && !send("GET", path, null).text("status").equals("active"));

        assertThat(send("POST", "/v1/sagas/" + id + "/suspend", new SuspendRequest(1, "a", null))
                        .problem())
                .isEqualTo("409 transaction-aborted requested");
    }

    @ParameterizedTest
    @CsvSource({
        "'rejected: deadlock: <b>zu teuer</b> €', rejected, 'deadlock: <b>zu teuer</b> €'",
        "rejected, rejected, ''",
        "'deadline-passed: it timed out', expired, ''"
    })
    void abortedSagaGivesItsCauseToItsStepsAndInItsTimeline(String reason, String kind, String text) {
        beginSaga(Duration.ofDays(3), "1");
        suspend(0, null, branch("1", "prepared"));
        var reply = async(() -> send("POST", path + "/abort", new AbortRequest(reason, null)));
        awaitStatus("aborting");

        assertThat(causeOf("1", participant)).containsExactly(kind, text);
        assertThat(causeOf("1", "another")).containsExactly(kind, "");
        execute("abort", "done");

        assertThat(reply.join().status()).isEqualTo(200);
        assertThat(send("POST", path + "/abort", new AbortRequest("rejected: again", null))
                        .body()
                        .path("timeline")
                        .valueStream()
                        .filter(event -> event.path("event").asString("").equals("abort-decided"))
                        .map(event -> event.path("detail").asString("")))
                .containsExactly("requested: " + reason);
    }

    @Test
    @Tag("slow")
    void stepOfAnExpiredSagaIsCancelledAsExpired() {
        beginSaga(Duration.ofSeconds(2), "1");

        awaitStatus("aborting");

        assertThat(causeOf("1", participant)).containsExactly("expired", "");
        execute("abort", "done");
    }

    @Test
    void stepWithoutAVoteIsCancelledAsFailedAfterACommit() {
        beginSaga(Duration.ofDays(3), "1");
        var reply = commitAsync();
        awaitStatus("committing");

        assertThat(causeOf("1", participant)).containsExactly("step-failed", "");
        execute("abort", "done");
        assertThat(reply.join().status()).isEqualTo(200);
    }

    /** Returns the kind and the text. */
    private List<String> causeOf(String branch, String inquirer) {
        var request = new OutcomesRequest(List.of(new Inquiry(id, branch, null, inquirer)));
        JsonValue cause = send("POST", "/v1/outcomes?causes=true", request)
                .body()
                .path("outcomes")
                .path(0)
                .path("cause");
        return List.of(cause.path("kind").asString(""), cause.path("text").asString(""));
    }

    @Test
    void cancelledTurnEndsLastFirstAndItsLateRequestsAreRejected() {
        beginSaga(Duration.ofDays(30), "1");
        suspend(0, null, branch("1", "prepared"));
        resume(1, "a");
        enlistSteps("t1.1", "t1.2");
        send("PUT", path + "/locks", Map.of("names", List.of(id)));
        assertThat(cancelTurn(1, "b").problem()).isEqualTo("409 saga-conflict");

        var reply = async(() -> cancelTurn(1, "a", branch("t1.3", "prepared")));
        execute("t1.3", "abort", "done");
        execute("t1.2", "abort", "done");
        assertThat(List.of(turnState(), outcome("t1.9", false, participant), outcome("1", false, participant)))
                .containsExactly("cancelling", "abort", "pending");
        assertThat(causeOf("t1.1", participant)).containsExactly("turn-failed", "");
        assertThat(List.of(resume(2, "b"), send("GET", "/v1/locks/" + id, null).status()))
                .containsExactly(409, 200);
        execute("t1.1", "abort", "done");

        assertThat(reply.join().text("status")).isEqualTo("active");
        await().until(this::turnState, "suspended"::equals);
        assertThat(states()).containsExactly("prepared", "aborted", "aborted", "aborted");
        assertThat(send("GET", "/v1/locks/" + id, null).status()).isEqualTo(404);
        assertThat(commit().problem()).isEqualTo("409 turn-cancelled");
        assertThat(List.of(cancelTurn(1, "a").status(), resume(2, "b"))).containsOnly(200);
        assertThat(states()).containsExactly("prepared");
        assertThat(List.of(
                        send("POST", path + "/branches", BranchRequest.step("t1.4", participant)),
                        send("POST", "/v1/sagas/" + id + "/suspend", new SuspendRequest(1, "a", null)),
                        send("POST", path + "/abort", new AbortRequest("no", List.of(branch("t1.1", "prepared")))),
                        commit(branch("t1.0turn", "read-only"))))
                .map(Reply::problem)
                .containsOnly("409 turn-cancelled");
        assertThat(turnState()).isEqualTo("running");
    }

    @Test
    @Tag("slow")
    void turnIsCancelledOnceItsHeartbeatsEnd() {
        beginSaga(Duration.ofDays(30));
        suspend(0, null);
        HeartbeatTerms terms = new HeartbeatTerms(HeartbeatTerms.MIN_TIMEOUT, 1);
        send(
                "POST",
                "/v1/sagas/" + id + "/resume",
                new ResumeRequest(1, "a", Duration.ofMinutes(5)),
                Map.of(HeartbeatTerms.HEADER, terms.formatHeader()));

        await().atMost(Duration.ofSeconds(30)).until(this::turnState, "suspended"::equals);

        assertThat(List.of(suspend(1, "a"), resume(2, "b"))).containsExactly(409, 200);
    }

    @Test
    void longSagaPreparesOnlyInTheTurnThatCommitsIt() {
        beginSaga(Duration.ofDays(30));
        suspend(0, null);
        resume(1, "a");

        assertThat(commit(branch("2", "prepared")).problem()).isEqualTo("409 saga-conflict");
        assertThat(send("POST", path + "/branches", branch("t1.1", "prepared")).status())
                .isEqualTo(201);
        assertThat(suspend(1, "a")).isEqualTo(409);
        var reply = commitAsync();
        execute("t1.1", "commit", "done");

        assertThat(reply.join().text("decision")).isEqualTo("commit");
    }

    private String turnState() {
        return send("GET", "/v1/sagas/" + id, null).text("state");
    }

    private Reply cancelTurn(int turn, String claim, BranchRequest... branches) {
        return send(
                "POST",
                "/v1/sagas/" + id + "/cancel-turn",
                new CancelTurnRequest(turn, claim, "it failed", List.of(branches)));
    }

    private int suspend(int turn, @Nullable String claim, BranchRequest... votes) {
        return send("POST", "/v1/sagas/" + id + "/suspend", new SuspendRequest(turn, claim, List.of(votes)))
                .status();
    }

    private int resume(int turn, String claim) {
        return send("POST", "/v1/sagas/" + id + "/resume", new ResumeRequest(turn, claim, Duration.ofMinutes(5)))
                .status();
    }

    private void beginSaga(Duration timeout, String... steps) {
        assertThat(send("PUT", "/v1/sagas/" + id, new BeginRequest(null, timeout))
                        .text("saga"))
                .isEqualTo("true");
        enlistSteps(steps);
    }

    private void enlistSteps(String... steps) {
        for (String step : steps) {
            assertThat(send("POST", path + "/branches", BranchRequest.step(step, participant))
                            .status())
                    .isEqualTo(201);
        }
    }

    @Test
    void onlyAnExpiredInquiryAbortsAnUnknownTransaction() {
        assertThat(outcome("1", false, participant)).isEqualTo("pending");
        assertThat(send("GET", path, null).problem()).isEqualTo("404 transaction-unknown");
        assertThat(send("POST", path + "/commit", Map.of()).problem()).isEqualTo("404 transaction-unknown");

        assertThat(outcome("1", true, participant)).isEqualTo("abort");
        assertThat(commit(branch("1", "prepared")).problem()).isEqualTo("409 transaction-aborted in-doubt-inquiry");
    }

    @Test
    void heldBranchVotesBeforeTheCommit() {
        var reply = commitAsync(new BranchRequest("1", participant, null, null, "i-1"));

        assertThat(execute("prepare", "prepared").path("instance").asString("")).isEqualTo("i-1");
        execute("commit", "done");

        assertThat(reply.join().text("decision")).isEqualTo("commit");
    }

    @Test
    void refusedVoteAborts() {
        var reply = commitAsync(new BranchRequest("1", participant, null, null, "i-1"));

        execute("prepare", "refused");

        assertThat(reply.join().problem()).isEqualTo("409 transaction-aborted vote-refused");
        assertThat(reply.join().text("detail"))
                .startsWith("Participant " + participant + " refused (branch 1 refused: a cause)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "abort"})
    void decisionRecordsTheNameAndTheInitiator(String decision) {
        Map<String, Object> body = Map.of("branches", List.of(branch("1", "prepared")));
        var reply = async(() -> send(
                "POST", path + "/" + decision, body, Map.of("Concordat-Origin", "\"place+order\";initiator=\"shop\"")));

        execute(decision, "done");

        assertThat(reply.join().text("name")).isEqualTo("place order");
        assertThat(send("GET", path, null).text("initiator")).isEqualTo("shop");
    }

    @Test
    void voteWithoutTheSumOfReceiptsAborts() {
        CommitRequest commit = new CommitRequest(
                null, null, List.of(new BranchRequest("1", participant, null, null, "i-1")), "decision");
        assertThat(send("POST", path + "/commit", commit, Map.of("Concordat-Receipts", "\"1\";sum=7"))
                        .problem())
                .isEqualTo("400 invalid-request");
        var reply = async(() ->
                send("POST", path + "/commit", commit, Map.of("Concordat-Receipts", "\"1\";sum=\"0000000000000007\"")));

        execute("prepare", "prepared");
        execute("abort", "done");

        assertThat(reply.join().problem()).isEqualTo("409 transaction-aborted vote-refused");
        assertThat(reply.join().text("detail")).startsWith("lost-call: ");
    }

    @Test
    void batchRequestsTheVotesOfHeldBranches() {
        var reply = commitInBatch(null);

        execute("prepare", "prepared");
        execute("commit", "done");

        assertThat(reply.join().text("decision")).isEqualTo("commit");
    }

    @Test
    void batchChecksTheReceiptsOfEachCommit() {
        var reply = commitInBatch("\"1\";sum=\"0000000000000007\"");

        execute("prepare", "prepared");
        execute("abort", "done");

        assertThat(reply.join().problem()).isEqualTo("409 transaction-aborted vote-refused");
    }

    /** Commits a held branch as the starter does: in a batch, and then alone if its vote is late. */
    private CompletableFuture<Reply> commitInBatch(@Nullable String receipts) {
        List<BranchRequest> held = List.of(new BranchRequest("1", participant, null, null, "i-1"));
        return async(() -> {
            CommitsRequest batch = CommitsRequest.of(List.of(new GroupedCommit(id, held, null, receipts)));
            JsonValue result =
                    send("POST", "/v1/commits", batch).body().path("answers").path(0);
            Reply reply = new Reply(result.path("status").asInt(0), result.path("body"));
            return reply.problem().equals("503 votes-pending")
                    ? send(
                            "POST",
                            path + "/commit",
                            new CommitRequest(null, null, held, "decision"),
                            receipts == null ? Map.of() : Map.of("Concordat-Receipts", receipts))
                    : reply;
        });
    }

    @Test
    void missingHolderAborts() {
        var reply = commitAsync(new BranchRequest("1", participant, null, null, "gone"));

        execute("abort", "done");

        assertThat(reply.join().problem()).isEqualTo("409 transaction-aborted participant-unreachable");
    }

    @Test
    void hazardKeepsTheTransactionCommitting() {
        var reply = commitAsync(branch("1", "prepared"));

        execute("commit", "hazard");

        assertThat(reply.join().text("status")).isEqualTo("committing");
        await().untilAsserted(() -> assertThat(states()).containsExactly("hazard"));
    }

    @Test
    void groupedCommitsAreDecidedSeparately() {
        String aborted = Transactions.newId().value();
        send("POST", "/v1/transactions/" + aborted + "/abort", Map.of());
        List<BranchRequest> branches = List.of(branch("1", "read-only"));

        Reply reply = send(
                "POST",
                "/v1/commits",
                new CommitsRequest(
                        List.of(
                                new GroupedCommit(id, branches, null, null),
                                new GroupedCommit(aborted, branches, null, null)),
                        null));

        assertThat(reply.body()
                        .path("answers")
                        .valueStream()
                        .map(response -> response.path("status").asInt(0)))
                .containsExactly(200, 409);
    }

    @Test
    void begunTransactionCollectsBranches() {
        Reply begun = send("POST", "/v1/transactions", new BeginRequest("order", null));
        String own = "/v1/transactions/" + begun.text("transaction");

        assertThat(begun.status()).isEqualTo(201);
        assertThat(begun.text("status")).isEqualTo("active");
        assertThat(send("POST", own + "/branches", branch("1", "read-only")).status())
                .isEqualTo(201);
        assertThat(send("POST", own + "/branches", branch("1", "read-only")).status())
                .isEqualTo(200);
        assertThat(send("POST", own + "/branches", branch("1", "prepared")).problem())
                .isEqualTo("409 branch-conflict");
        assertThat(send("POST", own + "/commit", Map.of()).text("status")).isEqualTo("committed");
    }

    @Test
    void deregistrationRemovesTheInstance() {
        assertThat(listed().path("instances").path(0).path("up").asBoolean(false))
                .isTrue();

        assertThat(send("DELETE", lease, null).status()).isEqualTo(204);

        assertThat(listed().path("instances").path(0).path("up").asBoolean(false))
                .isFalse();
    }

    @Test
    void transactionLockLastsUntilPhaseTwoIsDone() {
        String other = "/v1/transactions/" + Transactions.newId() + "/locks";
        long token = lock(path + "/locks", null)
                .body()
                .path("locks")
                .path(0)
                .path("token")
                .asLong(-1);
        assertThat(lock(path + "/locks", null).status()).isEqualTo(200);
        assertThat(lock(other, Duration.ofMillis(50)).problem()).isEqualTo("409 lock-held");

        var waiter = async(() -> lock(other, Duration.ofSeconds(20)));
        var reply = commitAsync(branch("1", "prepared"));
        execute("commit", "retry");
        assertThat(reply.join().status()).isEqualTo(200);
        assertThat(send("GET", "/v1/locks/" + id, null).text("transaction")).isEqualTo(id);
        execute("commit", "done");

        assertThat(waiter.join().body().path("locks").path(0).path("token").asLong(-1))
                .isGreaterThan(token);
    }

    @Test
    void abortedTransactionGetsNoLock() {
        send("POST", path + "/abort", Map.of());

        assertThat(lock(path + "/locks", null).problem()).isEqualTo("409 transaction-aborted requested");
    }

    @Test
    void lockNameInTheQueryIsTheSameLockAsInThePath() {
        LockName name = new LockName("job/" + id + " +1&token=0%");
        String byQuery = "/v1/lock?name=" + URLEncoder.encode(name.value(), StandardCharsets.UTF_8);
        long token = send("PUT", byQuery, new TimedLockRequest("a", Duration.ofMinutes(1), null, null))
                .body()
                .path("token")
                .asLong(-1);

        assertThat(send("GET", name.path(), null).text("holder")).isEqualTo("a");
        assertThat(send("DELETE", byQuery + "&token=" + token, null).status()).isEqualTo(204);
        assertThat(send("GET", byQuery, null).problem()).isEqualTo("404 lock-not-held");
    }

    @Test
    void timedLockIsRenewedReleasedAndExpires() {
        String lock = new LockName("job/" + id + " +1").path();
        Duration minute = Duration.ofMinutes(1);
        long token = send("PUT", lock, new TimedLockRequest("a", minute, null, null))
                .body()
                .path("token")
                .asLong(-1);

        assertThat(send("PUT", lock, new TimedLockRequest("b", minute, null, null))
                        .problem())
                .isEqualTo("409 lock-held");
        assertThat(send("PUT", lock, new TimedLockRequest("a", minute, token, null))
                        .body()
                        .path("token")
                        .asLong(-2))
                .isEqualTo(token);
        assertThat(send("DELETE", lock + "?token=" + (token + 1), null).problem())
                .isEqualTo("409 lock-held");
        assertThat(send("DELETE", lock + "?token=" + token, null).status()).isEqualTo(204);
        assertThat(send("GET", lock, null).problem()).isEqualTo("404 lock-not-held");
        assertThat(send("PUT", lock, new TimedLockRequest("a", minute, token, null))
                        .problem())
                .isEqualTo("409 lock-lost");

        assertThat(send("PUT", lock, new TimedLockRequest("a", Duration.ofMillis(200), null, null))
                        .status())
                .isEqualTo(200);
        assertThat(send("PUT", lock, new TimedLockRequest("b", minute, null, Duration.ofSeconds(20)))
                        .text("holder"))
                .isEqualTo("b");
    }

    private Reply lock(String target, @Nullable Duration maxWait) {
        return send("PUT", target, new TransactionLocksRequest(List.of(id), maxWait, null, null, null));
    }

    @Test
    void commitOfAPlainCallerNeedsTheNumberOfReportedCalls() {
        TicketContext context = beginWithTicket();

        assertThat(sendFor(context, "/ticket", new TicketRequest(TicketContext.newTicket()))
                        .problem())
                .isEqualTo("403 invalid-ticket");
        assertThat(sendFor(context, "/ticket", new TicketRequest(context.ticket()))
                        .status())
                .isEqualTo(200);
        assertThat(List.of(report(context, null), report(context, null)))
                .map(Reply::status)
                .containsOnly(204);
        assertThat(sendFor(context, "/commit", Map.of()).problem()).isEqualTo("400 invalid-request");
        assertThat(sendFor(context, "/commit", Map.of("calls", 1)).text("status"))
                .isEqualTo("committed");
        assertThat(List.of(report(context, null), sendFor(context, "/commit", Map.of("calls", 2))))
                .map(Reply::problem)
                .containsOnly("409 transaction-committed");
    }

    @Test
    void wrongCountOrVetoAborts() {
        Reply miscounted = sendFor(beginWithTicket(), "/commit", Map.of("calls", 1));
        Reply vetoed = report(beginWithTicket(), "no funds");

        assertThat(List.of(miscounted, vetoed))
                .map(Reply::problem)
                .containsOnly("409 transaction-aborted vote-refused");
        assertThat(miscounted.text("detail")).startsWith("call-count: the commit expects 1 call");
        assertThat(vetoed.text("detail")).contains("no funds");
    }

    @Test
    void uncountedBranchesAreAbortedWhetherReportedBeforeOrAfterTheCommit() {
        TicketContext context = beginWithTicket();

        assertThat(reportUncounted(context, "c1.1").status()).isEqualTo(204);
        assertThat(sendFor(context, "/commit", Map.of("calls", 0)).text("status"))
                .isEqualTo("committed");
        execute(context.transaction().value(), "c1.1", "abort", "done");
        assertThat(reportUncounted(context, "c2.1").status()).isEqualTo(204);
        execute(context.transaction().value(), "c2.1", "abort", "done");
    }

    private Reply reportUncounted(TicketContext context, String branch) {
        BranchRequest held = new BranchRequest(branch, participant, null, null, "i-1");
        return sendFor(
                context, "/uncounted", new CallReport(context.ticket(), "c1", participant, List.of(held), null, null));
    }

    private TicketContext beginWithTicket() {
        return TicketContext.parse(send("POST", "/v1/transactions", Map.of()).text("context"));
    }

    private Reply report(TicketContext context, @Nullable String veto) {
        return sendFor(context, "/calls", new CallReport(context.ticket(), "c1", participant, List.of(), null, veto));
    }

    private Reply sendFor(TicketContext context, String request, Object body) {
        return send("POST", "/v1/transactions/" + context.transaction() + request, body);
    }

    @Test
    void badRequestsAreProblems() {
        assertThat(commit(branch("not a branch", "prepared")).problem()).isEqualTo("400 invalid-request");
        assertThat(commit(branch("1", "perhaps")).problem()).isEqualTo("400 invalid-request");
        assertThat(send("GET", "/v1/nothing", null).problem()).isEqualTo("404 not-found");
        assertThat(commit(IntStream.rangeClosed(0, Limits.MAX_BRANCHES)
                                .mapToObj(number -> branch("" + number, "prepared"))
                                .toArray(BranchRequest[]::new))
                        .problem())
                .isEqualTo("413 too-large");
    }

    private BranchRequest branch(String branch, String vote) {
        return new BranchRequest(branch, participant, vote, null);
    }

    private Reply commit(BranchRequest... branches) {
        return send("POST", path + "/commit", new CommitRequest(null, null, List.of(branches), "decision"));
    }

    private CompletableFuture<Reply> commitAsync(BranchRequest... branches) {
        return async(() -> commit(branches));
    }

    private static CompletableFuture<Reply> async(Supplier<Reply> request) {
        return CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
    }

    /** Polls for an order for branch 1, and reports its result. */
    private JsonValue execute(String action, String result) {
        return execute("1", action, result);
    }

    private JsonValue execute(String branch, String action, String result) {
        return execute(id, branch, action, result);
    }

    private JsonValue execute(String transaction, String branch, String action, String result) {
        JsonValue order = await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .until(() -> poll(Duration.ofSeconds(5), null, null).path("order"), found -> found.hasNonNull("id"));
        assertThat(order.path("action").asString("")).isEqualTo(action);
        assertThat(order.path("coordinator").asString("")).isEqualTo(RealCoordinator.CLUSTER);
        assertThat(order.path("branches")
                        .valueStream()
                        .map(call -> call.path("branch").asString("")))
                .containsExactly(branch);
        poll(
                null,
                order.path("id").asString(""),
                List.of(new BranchResult(transaction, branch, result, result.equals("refused") ? "a cause" : null)));
        return order;
    }

    private JsonValue poll(@Nullable Duration timeout, @Nullable String order, @Nullable List<BranchResult> results) {
        return send("POST", PollRequest.PATH, new PollRequest(participant, "i-1", 0, timeout, order, results))
                .body();
    }

    private String outcome(String branch, boolean expired, String inquirer) {
        return send("POST", "/v1/outcomes", new OutcomesRequest(List.of(new Inquiry(id, branch, expired, inquirer))))
                .body()
                .path("outcomes")
                .path(0)
                .path("outcome")
                .asString("");
    }

    private void awaitStatus(String status) {
        await().until(() -> send("GET", path, null).text("status"), status::equals);
    }

    private List<String> states() {
        return send("GET", path, null)
                .body()
                .path("branches")
                .valueStream()
                .map(branch -> branch.path("state").asString(""))
                .toList();
    }

    private JsonValue listed() {
        return send("GET", "/v1/participants", null)
                .body()
                .path("participants")
                .valueStream()
                .filter(one -> one.path("participant").asString("").equals(participant))
                .findFirst()
                .orElse(JsonValue.MISSING);
    }

    Reply send(String method, String target, @Nullable Object body) {
        return send(method, target, body, Map.of());
    }

    private Reply send(String method, String target, @Nullable Object body, Map<String, String> headers) {
        HttpResponse<String> response = HTTP.withHeaders(headers)
                .sendJsonAsync(
                        method,
                        url().resolve(target),
                        body == null ? "" : Json.wire().write(body))
                .join();
        return new Reply(response.statusCode(), Json.wire().tree(response.body()));
    }
}
