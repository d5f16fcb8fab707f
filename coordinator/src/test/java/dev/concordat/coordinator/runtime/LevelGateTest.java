package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.Origin;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that data which older versions cannot read is accepted only after the cluster has raised its feature level. */
class LevelGateTest {

    private static final BranchSpec HELD =
            new BranchSpec(new BranchId("1"), new ParticipantName("clinic"), null, null, "i-7", false);

    private final RuntimeFixture fixture = new RuntimeFixture();
    private final TransactionId id = fixture.id();

    @Test
    void rejectsAHeldBranchBelowItsLevelBeforeVotingAndNamesTheOldNode() {
        fixture.coordinator.announce(new ClusterNode("n1", "http://n1", 2, "0.2.0"));
        fixture.coordinator.announce(new ClusterNode("n2", "http://n2", 1, "0.1.0"));

        assertThatThrownBy(() -> fixture.commit(id, HELD))
                .isInstanceOf(LevelTooLowException.class)
                .hasMessageContaining("needs feature level 2, and the cluster is at level 1")
                .hasMessageContaining("node n2 (build 0.1.0, up to level 1)")
                .hasMessageNotContaining("node n1");
        assertThatThrownBy(() -> fixture.coordinator.enlist(id, HELD, Requester.UNIDENTIFIED))
                .isInstanceOf(LevelTooLowException.class);
        assertThatThrownBy(() -> fixture.coordinator.abort(id, null, List.of(HELD), Requester.UNIDENTIFIED))
                .isInstanceOf(LevelTooLowException.class);
        assertThat(fixture.voting.requests).isEmpty();
        assertThat(fixture.log.applied().table().find(id)).isNull();
    }

    @Test
    void newlyStartedClusterReportsThatTheLevelRisesAutomatically() {
        assertThatThrownBy(() -> fixture.commit(id, HELD)).hasMessageContaining("retry the request");
    }

    @Test
    void acceptsAHeldBranchAtItsLevel() {
        fixture.coordinator.announce(new ClusterNode("n1", "http://n1", 2, "0.2.0"));
        fixture.coordinator.raiseLevel(2, List.of("n1"));

        assertThat(RuntimeFixture.decided(fixture.commit(id, HELD))
                        .branches()
                        .all()
                        .getFirst()
                        .instance())
                .isEqualTo("i-7");
    }

    @Test
    void branchWithoutAnInstanceNeedsNoLevel() {
        BranchSpec plain = new BranchSpec(HELD.branch(), HELD.participant(), null, null);

        assertThat(RuntimeFixture.decided(fixture.commit(id, plain)).branches().all())
                .hasSize(1);
        assertThatThrownBy(() -> fixture.commit(fixture.id(), HELD)).hasMessageContaining("the cluster is at level 1");
    }

    @Test
    void beginsWithoutATicketWhileANodeIsAtLevelNine() {
        fixture.coordinator.announce(new ClusterNode("n1", "http://n1", 9, "0.7.0"));
        fixture.coordinator.raiseLevel(9, List.of("n1"));

        Reply begun = fixture.coordinator.beginWithTicket(null, Duration.ofMinutes(1), "t", Requester.UNIDENTIFIED);

        assertThat(((Active) ((Reply.Accepted) begun).transaction()).calls()).isNull();
        CommitSpec counted = new CommitSpec(id, List.of(), Duration.ofSeconds(1), Duration.ZERO).withCalls(1);
        assertThatThrownBy(() -> fixture.coordinator.beginCommit(counted, Requester.UNIDENTIFIED))
                .hasMessageContainingAll("needs feature level 10", "Upgrade node n1");
    }

    @Test
    void decidesWithoutTheOriginWhileANodeIsAtLevelTen() {
        fixture.coordinator.announce(new ClusterNode("n1", "http://n1", 10, "0.9.0"));
        fixture.coordinator.raiseLevel(10, List.of("n1"));
        Requester named = new Requester(null, null, null, new Origin("orders", "place"));
        BranchSpec voted = new BranchSpec(HELD.branch(), HELD.participant(), null, Vote.PREPARED);
        CommitSpec commit = new CommitSpec(id, List.of(voted), Duration.ofSeconds(1), Duration.ZERO);

        assertThat(List.of(
                        fixture.coordinator.beginCommit(commit, named).await(),
                        fixture.coordinator.abort(fixture.id(), null, List.of(), named),
                        fixture.coordinator.beginSaga(fixture.id(), null, Duration.ofMinutes(1), named)))
                .allSatisfy(reply -> assertThat(
                                ((Reply.Accepted) reply).transaction().header().initiator())
                        .isNull());
    }

    @Test
    void rejectsASagaAndAStepWhileANodeIsAtLevelSeven() {
        fixture.coordinator.announce(new ClusterNode("n1", "http://n1", 7, "0.1.0"));
        fixture.coordinator.raiseLevel(7, List.of("n1"));
        BranchSpec step = new BranchSpec(HELD.branch(), HELD.participant(), null, null, null, true);

        assertThatThrownBy(() -> fixture.coordinator.beginSaga(id, null, Duration.ofDays(1), Requester.UNIDENTIFIED))
                .isInstanceOf(LevelTooLowException.class)
                .hasMessageContainingAll("A saga needs feature level 8", "Upgrade node n1");
        assertThatThrownBy(() -> fixture.coordinator.enlist(id, step, Requester.UNIDENTIFIED))
                .hasMessageContaining("A saga needs feature level 8");
        assertThat(fixture.log.applied().table().find(id)).isNull();
    }
}
