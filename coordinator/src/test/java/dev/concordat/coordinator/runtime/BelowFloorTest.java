package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a node whose cluster is held below the floor by a member with an older version. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class BelowFloorTest {

    private final RuntimeFixture fixture = new RuntimeFixture(CoordinatorState.empty());
    private final Coordinator coordinator = fixture.coordinator;
    private final TransactionId id = fixture.id();

    @BeforeEach
    void announce() {
        coordinator.announce(new ClusterNode("n1", "http://n1", FeatureLevels.FLOOR, "0.12.0"));
        coordinator.announce(new ClusterNode("n2", "http://n2", 11, "0.11.0"));
        coordinator.raiseLevel(11, List.of("n1", "n2"));
    }

    @Test
    void rejectsACommitBeforeVotingAndNamesTheOlderNode() {
        assertThatThrownBy(() -> fixture.commit(id, RuntimeFixture.branch("1", null)))
                .isInstanceOf(LevelTooLowException.class)
                .hasMessageContainingAll(
                        "is at feature level 11, and level 12 is required",
                        "Upgrade n2 (version 0.11.0, up to level 11), or remove");
        assertThat(fixture.voting.requests).isEmpty();
        assertThat(coordinator.applied().table().find(id)).isNull();
    }

    @Test
    void rejectsAnAbort() {
        assertThatThrownBy(() -> coordinator.abort(id, null, List.of(), Requester.UNIDENTIFIED))
                .isInstanceOf(LevelTooLowException.class);
        assertThat(coordinator.applied().table().find(id)).isNull();
    }

    @Test
    void rejectsARegistrationButRecordsARemovedNode() {
        assertThatThrownBy(() -> coordinator.register(registration(new ParticipantName("bank"))))
                .isInstanceOf(LevelTooLowException.class);
        assertThat(coordinator.register(registration(ReservedNames.REMOVED_NODES)))
                .isInstanceOf(Reply.Leased.class);
    }

    @Test
    void operatorsActionProceedsWithoutAnEntry() {
        long before = fixture.log.entries();

        coordinator.record(new Command.RecordAction("ann", "remove-member", "n2", null));

        assertThat(fixture.log.entries()).isEqualTo(before);
    }

    @Test
    void inquiryGetsAStoredDecisionAndPresumesNoOther() {
        TransactionId unknown = fixture.id();
        fixture.log
                .append(List.of(new Command.DecideCommit(id, List.of(RuntimeFixture.branch("1", Vote.PREPARED)))))
                .join();
        List<BranchInquiry> inquiries = List.of(
                new BranchInquiry(id, new BranchId("1"), true, null),
                new BranchInquiry(unknown, new BranchId("1"), true, null));

        assertThat(coordinator.outcomes(inquiries)).containsExactly(Outcome.COMMIT, Outcome.PENDING);

        upgrade();
        assertThat(coordinator.outcomes(inquiries)).containsExactly(Outcome.COMMIT, Outcome.ABORT);
    }

    @Test
    void commitWaitsForALevelThatIsAboutToRise() {
        CompletableFuture<Reply> commit = CompletableFuture.supplyAsync(
                () -> fixture.commit(id, RuntimeFixture.branch("1", null)), Thread::startVirtualThread);
        await().pollInterval(Duration.ofMillis(5)).until(() -> fixture.log.reads() > 0);

        upgrade();

        assertThat(RuntimeFixture.decided(commit.join()).decision()).isEqualTo(Decision.COMMIT);
    }

    private void upgrade() {
        coordinator.announce(new ClusterNode("n2", "http://n2", FeatureLevels.FLOOR, "0.12.0"));
        coordinator.raiseLevel(FeatureLevels.FLOOR, List.of("n1", "n2"));
    }

    private static Command.Register registration(ParticipantName participant) {
        return new Command.Register(participant, "n2", "http://localhost:1", Duration.ofMinutes(1));
    }
}
