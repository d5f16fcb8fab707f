package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogStart;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests ids that are older than the log. */
class NewLogTest {

    private final RuntimeFixture fixture = new RuntimeFixture();
    private final TransactionId older = fixture.idCreatedAt(RuntimeFixture.NOW.minusMillis(1));

    @Test
    void logOfAnOlderVersionGetsNoStartAndStillPresumesAborts() {
        assertThat(LogStart.isDue(CoordinatorState.empty())).isTrue();
        assertThat(LogStart.isDue(fixture.coordinator.applied())).isFalse();
        assertThat(fixture.coordinator.outcomes(List.of(new BranchInquiry(older, new BranchId("1"), true, null))))
                .containsExactly(Outcome.ABORT);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"REQUESTED", "DEADLOCK"})
    void abortThatMayFollowALostCommitIsNotProposed(AbortReason reason) {
        fixture.coordinator.register(LogStart.record("n1", Duration.ZERO));

        assertThat(RuntimeFixture.rejection(
                        fixture.access.apply(new Command.DecideAbort(older, reason, null, List.of()))))
                .isEqualTo(new Rejection.AbortUnproven(older));
        assertThat(fixture.coordinator.applied().table().find(older)).isNull();
    }
}
