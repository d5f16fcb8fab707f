package dev.concordat.verification.chaos.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReceivedOrdersTest {

    private final ReceivedOrders branches = new ReceivedOrders();
    private final ReceivedOrders.Key key = new ReceivedOrders.Key("01J", "1");

    @Test
    void acceptsRepeatedCommitOfAPreparedBranch() {
        branches.recordVote(key);
        branches.recordOrder(key, ReceivedOrders.OrderKind.COMMIT);
        branches.recordOrder(key, ReceivedOrders.OrderKind.COMMIT);

        assertThat(branches.contradictions()).isEmpty();
        assertThat(branches.awaitingCommit("01J")).isEmpty();
    }

    @Test
    void commitAndAbortOfOneBranchIsAViolation() {
        branches.recordVote(key);
        branches.recordOrder(key, ReceivedOrders.OrderKind.COMMIT);
        branches.recordOrder(key, ReceivedOrders.OrderKind.ABORT);

        assertThat(branches.contradictions()).hasSize(1);
    }

    @Test
    void commitWithoutAVoteIsAViolation() {
        branches.recordOrder(key, ReceivedOrders.OrderKind.COMMIT);

        assertThat(branches.contradictions()).hasSize(1);
    }

    @Test
    void aBranchThatVotedWaitsForItsCommit() {
        branches.recordVote(key);

        assertThat(branches.awaitingCommit("01J")).containsExactly(key);
    }
}
