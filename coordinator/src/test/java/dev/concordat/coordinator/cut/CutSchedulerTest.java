package dev.concordat.coordinator.cut;

import static dev.concordat.coordinator.cut.CutFixtures.branch;
import static dev.concordat.coordinator.cut.CutFixtures.commit;
import static dev.concordat.coordinator.cut.CutFixtures.register;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cut.CutCall.Response;
import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.runtime.CutOrders.Consent;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.DatabaseSnapshot;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the checks and limits of cuts in simulated time. */
class CutSchedulerTest implements CutEnvironment {

    private static final Command.DecideCommit COMMIT = commit(1, branch("1", "a"));

    private long now;
    private long term = 1;
    private CoordinatorState state = CoordinatorState.empty();
    private final CommitGate gate = new CommitGate(() -> now);
    private final CutScheduler scheduler = new CutScheduler(gate, this);
    private final Map<String, Consent> consents = new HashMap<>();
    private final List<String> sent = new ArrayList<>();
    private final List<CutOrder> orders = new ArrayList<>();
    private final List<Long> pauses = new ArrayList<>();

    @BeforeEach
    void registerParticipant() {
        apply(register("a", "i1", "d1"));
    }

    @Test
    void sharedSnapshotsStayOpenUntilTheLastReaderHasReleasedOrTimedOut() {
        CompletableFuture<Response> first = take("a");
        CompletableFuture<Response> dead = take("a");
        export();
        CutCall release = new CutCall.Release(cut(first).cut());

        assertThat(List.of(submit(release), submit(release))).allMatch(CompletableFuture::isDone);
        advance(CutFixtures.TIMEOUT.toMillis() - 1);
        assertThat(sent).containsExactly("snapshot poll:a/i1");
        assertThat(cut(dead).snapshots()).isEqualTo(cut(first).snapshots());

        advance(1);
        assertThat(sent).endsWith("release poll:a/i1");
    }

    @Test
    void readerThatArrivesAfterTheGateClosedGetsTheNextCut() {
        CompletableFuture<Response> first = take("a");
        advance(1);
        CompletableFuture<Response> late = take("a");
        export();
        export();

        assertThat(cut(late).snapshots()).isNotEqualTo(cut(first).snapshots());
    }

    @Test
    void writersWaitForATenthOfTheTimeHoweverManyReadersThereAre() {
        int paused = 0;
        while (now < 10_000) {
            var unused = take("a");
            paused += append(COMMIT).isDone() ? 0 : 1;
            advance(1);
        }

        assertThat(pauses).containsOnly(CutPlan.MAX_PAUSE_MILLIS);
        assertThat(paused).isBetween(900, 1_000);
    }

    @Test
    void gateHoldsOnlyCommitsOfTheNamedDatabasesIncludingEnlistedOnes() {
        apply(register("b", "i1", "d2"));
        apply(new Command.Begin(commit(2).id(), null, CutFixtures.TIMEOUT, null));
        apply(new Command.Enlist(commit(2).id(), branch("1", "a"), null));
        var unused = take("a");
        advance(1);
        CompletableFuture<Boolean> enlisted = append(commit(2));

        assertThat(enlisted).isNotDone();
        assertThat(append(commit(3, branch("1", "b"), branch("2.0tcc", "a")))).isDone();
        export();
        assertThat(enlisted).isDone();
    }

    @Test
    void gateHoldsAParticipantWhoseDatabasesAreUnknownButTheDrainDoesNotWaitForIt() {
        apply(commit(1, branch("1", "deregistered")));
        var unused = take("a");
        advance(1);

        assertThat(sent).hasSize(1);
        assertThat(append(commit(2, branch("1", "deregistered")))).isNotDone();
    }

    @Test
    void prefersAnExporterThatOtherInstancesCanReach() {
        for (String channel : List.of("i0", "i2", "i3")) {
            apply(new Command.Register(
                    new ParticipantName("a"),
                    channel,
                    channel.equals("i2") ? "http://127.0.0.1:1" : "",
                    Duration.ofHours(1),
                    channel,
                    List.of(new DatabaseRef("d1", "d1"))));
        }
        var unused = take("a");
        advance(1);

        assertThat(sent).containsExactly("snapshot poll:a/i2");
    }

    @Test
    void drainWaitsForDatabaseBranchesButNotForTcc() {
        apply(commit(1, branch("1", "a"), branch("2.0tcc", "a")));
        var unused = take("a");
        advance(10);
        assertThat(sent).isEmpty();

        apply(new Command.Acknowledge(COMMIT.id(), new BranchId("1")));
        advance(1);
        assertThat(sent).hasSize(1);
    }

    @Test
    void limitsOpenCutsAndWaitingReaders() {
        for (int i = 0; i < OpenCuts.MAX_PER_PARTICIPANT; i++) {
            var unused = take("a");
            export();
        }
        assertThat(scheduler.openCount()).isEqualTo(16);
        assertRejectedWithoutAPause("a", "limit of 16");

        for (int i = 0; i < CutScheduler.MAX_WAITING; i++) {
            assertThat(take("a")).isNotDone();
        }
        assertThat(take("a").resultNow().failure()).contains("512 readers");
    }

    @Test
    void checkNamesTheCauseBeforeAnyWriterIsPaused() {
        assertRejectedWithoutAPause("typo", "'typo' has no running instance");
        apply(COMMIT);
        advance(1_001);
        apply(new Command.AdvanceTime());
        assertRejectedWithoutAPause("a", "has not executed the commit");
        apply(new Command.ReportHazard(COMMIT.id(), new BranchId("1"), null));
        assertRejectedWithoutAPause("a", "hazard");
        apply(register("b", "i1", "d1"));
        assertRejectedWithoutAPause("a", "'b' is not named, but shares a database");
        consents.put("poll:a/i1", Consent.NOT_POLLING);
        assertRejectedWithoutAPause("*", "'a' is not polling");
        consents.put("poll:a/i1", Consent.WITHHELD);
        assertRejectedWithoutAPause("a", "concordat.participant.snapshots=true");
    }

    @Test
    void wildcardLeavesOutParticipantsWithoutConsentAndAPinSelectsTheInstance() {
        apply(register("a", "i2", "d1"));
        apply(register("b", "i1", "d2"));
        consents.put("poll:b/i1", Consent.WITHHELD);

        var unused = submit(
                new CutCall.Take(List.of("*"), CutFixtures.TIMEOUT, new CutRequest.Pin("a", "i2"), List.of(), null));
        advance(1);

        assertThat(sent).containsExactly("snapshot poll:a/i2");
    }

    @Test
    void leaderChangeFailsTheCutAndRejectsItsLateResult() {
        CompletableFuture<Response> reader = take("a");
        advance(1);
        CompletableFuture<Boolean> writer = append(COMMIT);
        term++;

        assertThat(export().failure()).isNotNull();
        assertThat(reader.resultNow().failure()).contains("leader changed");
        assertThat(writer).isDone();
        assertThat(sent).endsWith("release poll:a/i1");
    }

    @Test
    void retryDoesNotReuseTheNameOfARestorePoint() {
        CompletableFuture<Response> response =
                submit(new CutCall.Take(List.of("a"), CutFixtures.TIMEOUT, null, List.of(), "nightly"));
        advance(1);
        advance(CutPlan.TIMEOUT_MILLIS);
        export();

        assertThat(cut(response).restorePoint())
                .startsWith("nightly-")
                .isEqualTo(orders.getLast().restorePoint())
                .isNotEqualTo(orders.getFirst().restorePoint());
    }

    @Test
    void duplicateRequestCannotRenewAnExpiredGate() {
        CutCall close = new CutCall.CloseGate("g", List.of("a"));
        CompletableFuture<Response> first = submit(close);
        CompletableFuture<Response> duplicate = submit(close);
        advance(1);
        advance(CutPlan.TIMEOUT_MILLIS);
        assertThat(duplicate.resultNow().gate()).isNotNull();

        CompletableFuture<Response> validation = submit(new CutCall.OpenGate(
                "g", Objects.requireNonNull(first.resultNow().gate()).token()));
        advance(1);

        assertThat(validation.resultNow().failure()).contains("without validation");
    }

    @Test
    void readerOutlastsThreePausesThatTimeOut() {
        CompletableFuture<Response> reader = take("a");
        while (pauses.size() < 3 && !reader.isDone()) {
            var unused = append(COMMIT);
            advance(1);
        }
        advance(9 * CutPlan.MAX_PAUSE_MILLIS);
        export();

        assertThat(reader.resultNow().failure()).isNull();
    }

    @Test
    void timeInTheQueueDoesNotShortenTheWaitForASlowParticipant() {
        CompletableFuture<Response> reader = take("a");
        advance(1);
        consents.put("poll:a/i1", Consent.NOT_POLLING);
        advance(CutPlan.TIMEOUT_MILLIS);
        advance(1_999);
        consents.clear();
        export();

        assertThat(reader.resultNow().failure()).isNull();
    }

    @Test
    void drainDoesNotWaitForAStepWhateverItsId() {
        BranchSpec vote = branch("1", "a");
        apply(new Command.Begin(COMMIT.id(), null, CutFixtures.TIMEOUT, null, true));
        apply(new Command.Enlist(
                COMMIT.id(), new BranchSpec(vote.branch(), vote.participant(), null, null, null, true), null));
        apply(commit(1, vote));

        var unused = take("a");
        advance(10);

        assertThat(sent).hasSize(1);
    }

    private void assertRejectedWithoutAPause(String participant, String cause) {
        CompletableFuture<Response> response = take(participant);
        advance(1);
        assertThat(append(COMMIT)).isDone();
        advance(2_000);
        assertThat(response.resultNow().failure()).contains(cause);
    }

    private Response export() {
        advance(1);
        String id = orders.getLast().id();
        Response receipt = submit(new CutCall.Report(new CutResult(
                        id, "a", List.of(new DatabaseSnapshot("a", "d1", id, null, null, null)), List.of(), null)))
                .resultNow();
        advance(1);
        return receipt;
    }

    private static CutView cut(CompletableFuture<Response> response) {
        return Objects.requireNonNull(response.resultNow().cut());
    }

    private CompletableFuture<Response> take(String participant) {
        return submit(CutFixtures.take(List.of(participant)));
    }

    private CompletableFuture<Response> submit(CutCall call) {
        CompletableFuture<Response> response = new CompletableFuture<>();
        scheduler.submit(call, value -> assertThat(response.complete(value)).isTrue(), now);
        return response;
    }

    private CompletableFuture<Boolean> append(Command command) {
        return gate.pass(() -> List.of(command), () -> CompletableFuture.completedFuture(true));
    }

    private void apply(Command command) {
        state = Protocol.apply(state, command, CutFixtures.START.plus(Duration.ofMillis(now)))
                .state();
    }

    private void advance(long millis) {
        now += millis;
        long wait;
        do {
            wait = scheduler.step(new Observation(now, true, term, 0, 0, state, done -> false));
        } while (wait == 0);
    }

    @Override
    public String cluster() {
        return "west";
    }

    @Override
    public String newId() {
        return UUID.randomUUID().toString();
    }

    @Override
    public CoordinatorState applied() {
        return state;
    }

    @Override
    public Consent consentOf(String address) {
        return consents.getOrDefault(address, Consent.GIVEN);
    }

    @Override
    public void send(String address, String action, CutOrder order) {
        sent.add(action + " " + address);
        orders.add(order);
    }

    @Override
    public void releaseDelayedDeliveries() {}

    @Override
    public void read(Runnable onSuccess) {
        onSuccess.run();
    }

    @Override
    public void recordPause(long millis) {
        pauses.add(millis);
    }
}
