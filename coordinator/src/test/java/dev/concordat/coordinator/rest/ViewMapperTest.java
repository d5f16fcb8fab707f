package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ViewMapperTest {

    private static final LogTime NOW = new LogTime(System.currentTimeMillis());
    private static final BranchId BRANCH = new BranchId("1");

    private static @Nullable Instant shown(long nextAttemptInMillis) {
        BranchSpec branch = new BranchSpec(BRANCH, new ParticipantName("bank"), null, Vote.PREPARED);
        LogTime next = new LogTime(NOW.millis() + nextAttemptInMillis);
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : List.of(
                new Command.DecideCommit(Samples.id(1), List.of(branch)),
                new Command.ReportFailure(Samples.id(1), BRANCH, "refused", next))) {
            state = Protocol.apply(state, command, NOW).state();
        }
        return new ViewMapper(NOW::instant)
                .of(Objects.requireNonNull(state.table().find(Samples.id(1))))
                .branches()
                .getFirst()
                .nextAttemptAt();
    }

    @Test
    void theNextAttemptIsNeverInThePast() {
        assertThat(shown(1)).isEqualTo(NOW.instant().plusMillis(1));
        assertThat(shown(-60_000)).isEqualTo(NOW.instant());
    }

    /** A summary is all that remains of a transaction that finished half an hour ago. */
    @Test
    void summaryShowsTheDecisionAndTheCompletionTime() {
        BranchSpec branch = new BranchSpec(BRANCH, new ParticipantName("bank"), null, Vote.PREPARED);
        CoordinatorState state = CoordinatorState.empty();
        for (Command command : List.of(
                new Command.AnnounceNode(new ClusterNode("n1", "http://127.0.0.1:8700", 3, "test")),
                new Command.RaiseLevel(3, List.of("n1")),
                new Command.DecideCommit(Samples.id(1), List.of(branch)),
                new Command.Acknowledge(Samples.id(1), BRANCH))) {
            state = Protocol.apply(state, command, NOW).state();
        }
        LogTime later = new LogTime(NOW.millis() + Duration.ofMinutes(31).toMillis());
        state = Protocol.apply(state, new Command.DecideCommit(Samples.id(2), List.of(branch)), later)
                .state();

        TransactionView view = new ViewMapper(later::instant)
                .of(Objects.requireNonNull(state.table().find(Samples.id(1))));

        assertThat(view.summary()).isTrue();
        assertThat(view.decision()).isEqualTo("commit");
        assertThat(view.completedAt()).isEqualTo(NOW.instant());
    }
}
