package dev.concordat.coordinator.observability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutstandingDeliveriesTest {

    private static final LogTime NOW = new LogTime(System.currentTimeMillis());
    private CoordinatorState state = CoordinatorState.empty();

    private void apply(Command command, int seconds) {
        state = Protocol.apply(state, command, new LogTime(NOW.millis() + seconds * 1000L))
                .state();
    }

    private static Command commit(int number, String... branches) {
        return new Command.DecideCommit(
                Samples.id(number),
                List.of(branches).stream()
                        .map(name ->
                                new BranchSpec(new BranchId(name), new ParticipantName("bank"), null, Vote.PREPARED))
                        .toList());
    }

    @Test
    void finishedTransactionsHaveNoPendingDelivery() {
        apply(commit(1, "1"), 1);
        apply(new Command.Acknowledge(Samples.id(1), new BranchId("1")), 2);

        assertThat(OutstandingDeliveries.of(state)).isEqualTo(new OutstandingDeliveries(0, null, 0, 0));
    }

    @Test
    void usesTheOldestDecisionRegardlessOfTransactionAge() {
        apply(commit(2, "1", "2"), 1);
        apply(commit(1, "1"), 5);
        apply(new Command.ReportHazard(Samples.id(2), new BranchId("2"), null), 6);

        assertThat(OutstandingDeliveries.of(state))
                .isEqualTo(new OutstandingDeliveries(1, new LogTime(NOW.millis() + 1000), 0, 0));
    }

    @Test
    void followerLagIsTheDistanceToTheSlowestFollower() {
        LogStatus status = status(100L, 90L, 40L);

        assertThat(CoordinatorMeters.followerLag(status)).isEqualTo(60);
        assertThat(CoordinatorMeters.followerLag(status(null, null, null))).isZero();
    }

    @Test
    void sagaIsBlockedByAPreparedBranchThatCannotRollBack() {
        ParticipantName bank = new ParticipantName("bank");
        BranchSpec prepared = new BranchSpec(new BranchId("2"), bank, null, Vote.PREPARED);
        apply(new Command.Begin(Samples.id(1), null, Duration.ofMinutes(1), null, true), 1);
        apply(
                new Command.Enlist(
                        Samples.id(1), new BranchSpec(new BranchId("1"), bank, null, null, null, true), null),
                1);
        apply(new Command.DecideAbort(Samples.id(1), AbortReason.REQUESTED, null, List.of(prepared)), 1);
        assertThat(OutstandingDeliveries.of(state).blocked()).isZero();

        apply(new Command.ReportFailure(Samples.id(1), prepared.branch(), "no connection", NOW), 2);

        assertThat(OutstandingDeliveries.of(state).blocked()).isOne();
    }

    private static LogStatus status(@Nullable Long... matches) {
        return new LogStatus(
                "n1",
                "n1",
                1,
                LogStatus.RaftRole.LEADER,
                true,
                Arrays.stream(matches)
                        .map(match -> new LogStatus.Member("n", LogStatus.RaftRole.FOLLOWER, "a", match, null, null))
                        .toList(),
                new LogStatus.Indices(100, 100, 100, -1));
    }
}
