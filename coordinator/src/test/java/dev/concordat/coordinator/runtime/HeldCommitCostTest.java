package dev.concordat.coordinator.runtime;

import static dev.concordat.coordinator.runtime.RuntimeFixture.branch;
import static dev.concordat.coordinator.runtime.RuntimeFixture.decided;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Counts the reads, rounds and log entries of commits whose branches are held. */
class HeldCommitCostTest {

    private static final BranchSpec HELD =
            new BranchSpec(new BranchId("1"), new ParticipantName("bank-1"), null, null, "i-1", false);

    private final RuntimeFixture fixture = new RuntimeFixture();
    private final TransactionId id = fixture.id();
    private final List<SharedVoting.Request> requests = new ArrayList<>();

    /** Has only one caller, so that commands wait for an entry until that caller blocks. */
    private final GroupCommit proposer =
            new GroupCommit(fixture.log, Runnable::run, () -> true, (linger, nanos) -> {}, Duration.ofMinutes(1));

    private final Coordinator coordinator = new Coordinator(
            new LogAccess(fixture.log, proposer, RuntimeFixture.SHORT),
            proposer,
            fixture.voting,
            fixture.completions,
            fixture.clock,
            new TransactionAdmission(100, new NodeVitals(), new AdmissionLimiter()));

    private long entries() {
        return fixture.log.entries();
    }

    private PendingCall<Reply> beginInBatch(TransactionId of, BranchSpec... branches) {
        return coordinator.beginCommit(
                new CommitSpec(of, List.of(branches), Duration.ofSeconds(5), Duration.ZERO),
                Requester.UNIDENTIFIED,
                requests::add);
    }

    private static void votePrepared(SharedVoting.Request request) {
        TreeMap<BranchId, Vote> votes = new TreeMap<>();
        request.branches().forEach(branch -> votes.put(branch.id(), Vote.PREPARED));
        request.onResult().accept(new RoundResult.Unanimous(votes));
    }

    @Test
    void singleCommitAtTheLeaderNeedsNoRead() {
        assertThat(decided(fixture.commit(id, HELD)).decision()).isEqualTo(Decision.COMMIT);

        assertThat(fixture.log.reads()).isZero();
        assertThat(fixture.voting.requests).hasSize(1);
        assertThat(entries()).isEqualTo(1);
    }

    @Test
    void singleCommitAtAFollowerReadsFirst() {
        fixture.log.follow();
        fixture.voting.during = () -> assertThat(fixture.log.reads()).isEqualTo(1);

        assertThat(decided(fixture.commit(id, HELD)).decision()).isEqualTo(Decision.COMMIT);
        assertThat(fixture.voting.requests).hasSize(1);
    }

    @Test
    void repeatedCommitGetsItsDecisionFromAReadAndNoRound() {
        fixture.commit(id, HELD);

        assertThat(decided(beginInBatch(id, HELD).await()).decision()).isEqualTo(Decision.COMMIT);

        assertThat(fixture.log.reads()).isEqualTo(1);
        assertThat(requests).isEmpty();
        assertThat(entries()).isEqualTo(1);
    }

    @Test
    void batchAtAFollowerCostsNoReadAndOneEntry() {
        fixture.log.follow();
        List<PendingCall<Reply>> batch = Stream.generate(() -> beginInBatch(fixture.id(), HELD))
                .limit(20)
                .toList();

        requests.forEach(HeldCommitCostTest::votePrepared);

        assertThat(batch)
                .extracting(call ->
                        decided(Objects.requireNonNull(call.awaitFirstEntry())).decision())
                .containsOnly(Decision.COMMIT);
        assertThat(fixture.log.reads()).isZero();
        assertThat(fixture.voting.requests).isEmpty();
        assertThat(entries()).isEqualTo(1);
    }

    @Test
    void commitWithoutItsSharedVotesProposesNothing() {
        assertThatThrownBy(beginInBatch(id, HELD)::awaitFirstEntry).isInstanceOf(VotesPendingException.class);
        assertThat(entries()).isZero();
    }

    @Test
    void batchRequestsTheVoteOfAnEnlistedBranchToo() {
        fixture.access.apply(new Command.Begin(id, null, Duration.ofMinutes(1), null));
        fixture.coordinator.enlist(id, branch("2", null), Requester.UNIDENTIFIED);

        var unused = beginInBatch(id, HELD);

        assertThat(requests.getFirst().branches())
                .extracting(Branch::id)
                .containsExactlyInAnyOrder(new BranchId("1"), new BranchId("2"));
    }

    @Test
    void branchThatTheAppliedStateLackedVotesBeforeTheDecision() {
        PendingCall<Reply> commit = beginInBatch(id, HELD);
        fixture.access.apply(new Command.Begin(id, null, Duration.ofMinutes(1), null));
        fixture.coordinator.enlist(id, branch("2", null), Requester.UNIDENTIFIED);

        votePrepared(requests.getFirst());

        assertThat(commit.awaitFirstEntry()).isNull();
        assertThat(decided(commit.await()).branches().all()).hasSize(2);
        assertThat(fixture.voting.requests.getFirst().branches()).containsExactly(new BranchId("2"));
    }

    /** A node that has not applied a step's enlistment would request its vote, although the commit must cancel it (R15). */
    @Test
    void voteOfABranchThatMayBeAStepIsNeverRequestedWithoutARead() {
        assertThatThrownBy(beginInBatch(id, HELD, branch("2", null))::awaitFirstEntry)
                .isInstanceOf(VotesPendingException.class);
        assertThat(requests).isEmpty();

        fixture.voting.during = () -> assertThat(fixture.log.reads()).isEqualTo(1);
        assertThat(decided(fixture.commit(id, HELD, branch("2", null))).decision())
                .isEqualTo(Decision.COMMIT);
    }
}
