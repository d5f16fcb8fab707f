package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.FakeCore.at;
import static dev.concordat.coordinator.dispatch.FakeCore.held;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PrepareRoundTest {

    private static final Duration LONG = Duration.ofSeconds(20);
    private static final CallResult REFUSED = new CallResult.NotReached("connection refused");

    private final FakeCore core = new FakeCore();
    private final ScriptedGateway gateway = new ScriptedGateway();
    private final CircuitBreakers circuitBreakers =
            new CircuitBreakers(CircuitSettings.DEFAULT, InstantSource.system());
    private final PrepareRound round = new PrepareRound(
            core, gateway, circuitBreakers, DispatchSettings.DEFAULT, InstantSource.system(), new Random(1));

    @BeforeEach
    void twoBanks() {
        core.register("bank-a", "1", "http://localhost:1");
        core.register("bank-b", "1", "http://localhost:2");
        gateway.scripts.put("http://localhost:1", ScriptedGateway.returning("prepared"));
        gateway.scripts.put("http://localhost:2", ScriptedGateway.returning("read-only"));
    }

    @Test
    void allVotesAreCollectedWithOneCallForEachParticipant() {
        RoundResult result = requestVotes(LONG, "1:bank-a", "2:bank-b", "3:bank-a");

        assertThat(result).isInstanceOf(RoundResult.Unanimous.class);
        assertThat(result.votes())
                .containsEntry(new BranchId("1"), Vote.PREPARED)
                .containsEntry(new BranchId("2"), Vote.READ_ONLY)
                .containsEntry(new BranchId("3"), Vote.PREPARED);
        assertThat(gateway.sent).hasSize(2).allMatch(sent -> sent.verb() == Verb.PREPARE);
    }

    @Test
    void errorInACallEndsTheRoundImmediately() {
        gateway.scripts.put("http://localhost:1", branches -> {
            throw new NoClassDefFoundError("a test's");
        });

        assertThatThrownBy(() -> requestVotes(Duration.ofMinutes(5), "1:bank-a"))
                .hasRootCauseInstanceOf(NoClassDefFoundError.class);
    }

    /** A probe that throws an error reveals nothing about whether the participant is reachable again. */
    @Test
    void errorInAProbeLetsTheNextRoundProbe() {
        CallTarget bank = new CallTarget(new ParticipantName("bank-a"), null);
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuitBreakers.recordFailure(bank);
        }
        circuitBreakers.allowProbe(bank);
        gateway.scripts.put("http://localhost:1", branches -> {
            throw new NoClassDefFoundError("a test's");
        });
        assertThatThrownBy(() -> requestVotes(LONG, "1:bank-a")).hasRootCauseInstanceOf(NoClassDefFoundError.class);

        gateway.scripts.put("http://localhost:1", ScriptedGateway.returning("prepared"));

        assertThat(requestVotes(LONG, "1:bank-a")).isInstanceOf(RoundResult.Unanimous.class);
    }

    @Test
    void interruptFailsTheRoundAndKeepsTheInterruptFlag() throws Exception {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.hang());
        FutureTask<RoundResult> roundTask = new FutureTask<>(() -> {
            RoundResult result = requestVotes(Duration.ofMinutes(5), "1:bank-a");
            assertThat(Thread.interrupted()).isTrue();
            return result;
        });
        Thread stopped = Thread.ofVirtual().start(roundTask);
        await().atMost(LONG).until(() -> gateway.sent.size() == 1);

        stopped.interrupt();

        assertThat(failed(roundTask.get()).detail()).contains("the node was stopped");
    }

    @Test
    void refusalEndsTheRoundImmediatelyAndCancelsOtherCalls() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.hang());
        gateway.scripts.put("http://localhost:2", branches -> {
            await().atMost(LONG).until(() -> gateway.sent.size() == 2);
            return ScriptedGateway.returning("refused").respond(branches);
        });

        RoundResult result = requestVotes(Duration.ofMinutes(5), "1:bank-a", "2:bank-b");

        assertThat(failed(result).reason()).isEqualTo(AbortReason.VOTE_REFUSED);
        assertThat(result.votes()).containsEntry(new BranchId("2"), Vote.REFUSED);
        await().atMost(LONG).until(() -> gateway.interrupted.contains("http://localhost:1"));
    }

    @Test
    void aParticipantThatCannotBeConnectedToIsUnreachableAfterAboutASecond() {
        gateway.scripts.put("http://localhost:1", branches -> REFUSED);

        RoundResult result = requestVotes(Duration.ofMinutes(5), "1:bank-a", "2:bank-b");

        assertThat(failed(result).reason()).isEqualTo(AbortReason.PARTICIPANT_UNREACHABLE);
        assertThat(failed(result).detail()).startsWith("bank-a: ");
        assertThat(gateway.sent.stream().filter(sent -> sent.address().endsWith(":1")))
                .hasSizeBetween(3, 20);
    }

    @Test
    void aParticipantWithoutAnInstanceIsUnreachable() {
        assertThat(failed(requestVotes(Duration.ofMinutes(5), "1:nobody")).reason())
                .isEqualTo(AbortReason.PARTICIPANT_UNREACHABLE);
    }

    @Test
    void failsOverToAnotherInstance() {
        core.register("bank-a", "2", "http://localhost:3");
        gateway.scripts.put("http://localhost:1", branches -> REFUSED);
        gateway.scripts.put("http://localhost:3", ScriptedGateway.returning("prepared"));

        for (int i = 0; i < 4; i++) {
            assertThat(requestVotes(LONG, "1:bank-a")).isInstanceOf(RoundResult.Unanimous.class);
        }
    }

    @Test
    void holderGetsOneCallForHeldAndOtherBranchesOfItsParticipant() {
        core.register("bank-a", "2", "http://localhost:3");
        gateway.scripts.put("http://localhost:3", ScriptedGateway.returning("prepared"));

        RoundResult result = requestVotes(LONG, "1:bank-a:2", "2:bank-b", "3:bank-a:2", "4:bank-a");

        assertThat(result).isInstanceOf(RoundResult.Unanimous.class);
        assertThat(result.votes()).hasSize(4);
        assertThat(gateway.sent)
                .extracting(
                        ParticipantCall::address,
                        ParticipantCall::instance,
                        sent -> sent.branches().size())
                .containsExactlyInAnyOrder(tuple("http://localhost:3", "2", 3), tuple("http://localhost:2", null, 1));
    }

    @Test
    void callsBothInstancesThatHoldBranches() {
        core.register("bank-a", "2", "http://localhost:3");
        gateway.scripts.put("http://localhost:3", ScriptedGateway.returning("prepared"));

        assertThat(requestVotes(LONG, "1:bank-a:2", "2:bank-a:1")).isInstanceOf(RoundResult.Unanimous.class);
        assertThat(gateway.sent)
                .extracting(ParticipantCall::address)
                .containsExactlyInAnyOrder("http://localhost:3", "http://localhost:1");
    }

    @Test
    void holderRefusingConnectionsIsUnreachableWithinASecondWithoutFailover() {
        core.register("bank-a", "2", "http://localhost:3");
        gateway.scripts.put("http://localhost:3", branches -> REFUSED);
        long begin = System.nanoTime();

        RoundResult result = requestVotes(Duration.ofMinutes(5), "1:bank-a:2");

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(1));
        assertThat(failed(result).reason()).isEqualTo(AbortReason.PARTICIPANT_UNREACHABLE);
        assertThat(failed(result).detail()).isEqualTo("bank-a: instance 2: connection refused");
        assertThat(gateway.sent).allMatch(sent -> sent.address().endsWith(":3")).hasSizeBetween(3, 8);
    }

    @Test
    void anInstanceWithoutALeaseIsUnreachableWithinASecondThoughOthersAreUp() {
        core.register("bank-a", "2", "http://localhost:3");
        core.now += 15_001;
        core.register("bank-a", "1", "http://localhost:1");
        long begin = System.nanoTime();

        for (String branch : List.of("1:bank-a:2", "1:bank-a:never-seen")) {
            RoundResult result = requestVotes(Duration.ofMinutes(5), branch);
            assertThat(failed(result).reason()).isEqualTo(AbortReason.PARTICIPANT_UNREACHABLE);
            assertThat(failed(result).detail()).endsWith("it has no lease");
        }

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(2));
        assertThat(gateway.sent).isEmpty();
    }

    @Test
    void callsAReregisteredInstanceAtItsNewUrl() {
        core.register("bank-a", "2", "http://localhost:3");
        gateway.scripts.put("http://localhost:3", branches -> {
            core.register("bank-a", "2", "http://localhost:4");
            return REFUSED;
        });
        gateway.scripts.put("http://localhost:4", ScriptedGateway.returning("refused"));

        assertThat(failed(requestVotes(LONG, "1:bank-a:2")).reason()).isEqualTo(AbortReason.VOTE_REFUSED);
    }

    @Test
    void aCallToAnInstanceIsNoLongerThanItsLease() {
        core.register("bank-a", "2", "http://localhost:3");
        gateway.scripts.put("http://localhost:3", ScriptedGateway.returning("prepared"));

        requestVotes(Duration.ofMinutes(5), "1:bank-a:2", "2:bank-b");

        assertThat(gateway.sent)
                .filteredOn(sent -> sent.address().endsWith(":3"))
                .allMatch(sent -> sent.timeout().compareTo(Duration.ofSeconds(15)) <= 0);
        assertThat(gateway.sent)
                .filteredOn(sent -> sent.address().endsWith(":2"))
                .allMatch(sent -> sent.timeout().compareTo(Duration.ofMinutes(4)) > 0);
    }

    @Test
    void requestsAnUnusableVoteAgain() {
        AtomicInteger requested = new AtomicInteger();
        gateway.scripts.put(
                "http://localhost:1",
                branches -> requested.incrementAndGet() < 3
                        ? new CallResult.Unusable("status 500")
                        : ScriptedGateway.returning("prepared").respond(branches));

        assertThat(requestVotes(LONG, "1:bank-a")).isInstanceOf(RoundResult.Unanimous.class);
    }

    @Test
    void noUsableVoteInTimeIsATimeout() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.returning("maybe"));

        RoundResult result = requestVotes(Duration.ofSeconds(3), "1:bank-a", "2:bank-b");

        assertThat(failed(result).reason()).isEqualTo(AbortReason.PREPARE_TIMEOUT);
        assertThat(result.votes()).containsOnlyKeys(new BranchId("2"));
        assertThat(gateway.sent.stream().filter(sent -> sent.address().endsWith(":1")))
                .hasSizeGreaterThan(1);
    }

    @Test
    void aParticipantThatHangsIsATimeout() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.hang());

        assertThat(failed(requestVotes(Duration.ofSeconds(3), "1:bank-a")).reason())
                .isEqualTo(AbortReason.PREPARE_TIMEOUT);
        await().atMost(LONG).until(() -> gateway.interrupted.size() == 1);
    }

    @Test
    void roundWithNoTimeLeftTimesOut() {
        assertThat(failed(requestVotes(Duration.ZERO, "1:bank-a")).reason()).isEqualTo(AbortReason.PREPARE_TIMEOUT);
    }

    private RoundResult requestVotes(Duration timeout, String... branches) {
        TransactionId id = core.id();
        core.apply(new Command.Begin(id, null, Duration.ofMinutes(10), null));
        for (String branch : branches) {
            List<String> parts = List.of(branch.split(":", -1));
            BranchSpec spec = parts.size() == 2
                    ? at(parts.get(0), parts.get(1), null, null)
                    : held(parts.get(0), parts.get(1), parts.get(2), null);
            core.apply(new Command.Enlist(id, spec, null));
        }
        List<Branch> known = Objects.requireNonNull(core.applied().table().find(id))
                .branches()
                .all();
        return round.requestVotes(id, known, timeout, null);
    }

    private static RoundResult.Failed failed(RoundResult result) {
        assertThat(result).isInstanceOf(RoundResult.Failed.class);
        return (RoundResult.Failed) result;
    }
}
