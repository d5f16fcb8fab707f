package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests every combination of order and evidence. */
class BranchStateMachineTest {

    private static final BranchEvidence PREPARED = new BranchEvidence.Prepared();
    private static final BranchEvidence COMMITTED = new BranchEvidence.Fenced(FenceKind.WORK);
    private static final BranchEvidence ABORTED = new BranchEvidence.Fenced(FenceKind.TOMBSTONE);
    private static final BranchEvidence NOTHING = new BranchEvidence.Absent();

    static Stream<Arguments> table() {
        return Stream.of(
                Arguments.of(Order.PREPARE, PREPARED, Vote.PREPARED),
                Arguments.of(Order.PREPARE, COMMITTED, Vote.PREPARED),
                Arguments.of(Order.PREPARE, ABORTED, Vote.REFUSED),
                Arguments.of(Order.PREPARE, NOTHING, BranchAction.WriteTombstone.class),
                Arguments.of(Order.COMMIT, PREPARED, BranchAction.CommitPrepared.class),
                Arguments.of(Order.COMMIT, COMMITTED, CommitResult.DONE),
                Arguments.of(Order.COMMIT, ABORTED, CommitResult.HAZARD),
                Arguments.of(Order.COMMIT, NOTHING, CommitResult.HAZARD),
                Arguments.of(Order.ABORT, PREPARED, BranchAction.RollBackPrepared.class),
                Arguments.of(Order.ABORT, COMMITTED, AbortResult.RETRY),
                Arguments.of(Order.ABORT, ABORTED, AbortResult.DONE),
                Arguments.of(Order.ABORT, NOTHING, BranchAction.WriteTombstone.class));
    }

    @ParameterizedTest
    @MethodSource("table")
    void evidenceAndOrderDetermineTheMove(Order order, BranchEvidence evidence, Object expected) {
        BranchAction<?> move = BranchStateMachine.next(OrderType.of(order), evidence);

        if (move instanceof BranchAction.Result<?> response) {
            assertThat(response.result()).isEqualTo(expected);
        } else {
            assertThat(move).isInstanceOf((Class<?>) expected);
        }
    }

    @Test
    void theTableIsComplete() {
        assertThat(table().count())
                .isEqualTo((long) Order.values().length
                        * List.of(PREPARED, COMMITTED, ABORTED, NOTHING).size());
    }

    @Test
    void followingTheMovesAlwaysEndsInAResult() {
        for (Order order : Order.values()) {
            for (BranchEvidence start : List.of(PREPARED, COMMITTED, ABORTED, NOTHING)) {
                BranchEvidence evidence = start;
                BranchAction<?> move = BranchStateMachine.next(OrderType.of(order), evidence);
                for (int moves = 0; !(move instanceof BranchAction.Result); moves++) {
                    assertThat(moves).isLessThan(3);
                    evidence = after(move);
                    move = BranchStateMachine.next(OrderType.of(order), evidence);
                }
            }
        }
    }

    private static BranchEvidence after(BranchAction<?> move) {
        if (move instanceof BranchAction.CommitPrepared) {
            return COMMITTED;
        }
        return move instanceof BranchAction.RollBackPrepared ? NOTHING : ABORTED;
    }
}
