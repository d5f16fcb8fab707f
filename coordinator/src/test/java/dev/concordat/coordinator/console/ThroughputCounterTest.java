package dev.concordat.coordinator.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThroughputCounterTest {

    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final TransactionId ID =
            TransactionId.of(START.toEpochMilli(), new byte[TransactionId.RANDOM_BYTES]);
    private static final BranchId ONE = new BranchId("1");
    private static final List<BranchSpec> BRANCHES =
            List.of(new BranchSpec(ONE, new ParticipantName("bank"), null, Vote.PREPARED));

    private final ThroughputCounter throughputCounter = new ThroughputCounter();

    @Test
    void recordsFinishedTransactionsAndTheirDurationPerSecond() {
        for (int millis = 1; millis <= 100; millis++) {
            end(new Command.DecideCommit(ID, BRANCHES), millis);
        }
        end(new Command.DecideAbort(ID, AbortReason.REQUESTED, null, BRANCHES), 5_000);

        assertThat(throughputCounter.roll(START, 7)).isEqualTo(new SecondStats(START, 100, 1, 7, 51L, 100L));
        assertThat(throughputCounter.roll(START, 0)).isEqualTo(new SecondStats(START, 0, 0, 0, null, null));
    }

    @Test
    void aVeryBusySecondIsCountedInFull() {
        for (int each = 0; each < 3_000; each++) {
            end(new Command.DecideCommit(ID, BRANCHES), 3);
        }

        assertThat(throughputCounter.roll(START, 0)).isEqualTo(new SecondStats(START, 3_000, 0, 0, 3L, 3L));
    }

    @Test
    void theOldestSecondsAreDropped() {
        for (int each = 0; each <= ThroughputCounter.SECONDS_KEPT; each++) {
            throughputCounter.roll(START.plusSeconds(each), 0);
        }

        assertThat(throughputCounter.history()).hasSize(ThroughputCounter.SECONDS_KEPT);
        assertThat(throughputCounter.history().getFirst().at()).isEqualTo(START.plusSeconds(1));
        assertThat(throughputCounter.last().at()).isEqualTo(START.plusSeconds(ThroughputCounter.SECONDS_KEPT));
    }

    private void end(Command decision, long millis) {
        LogTime decided = new LogTime(START.toEpochMilli());
        CoordinatorState open =
                Protocol.apply(CoordinatorState.empty(), decision, decided).state();
        Protocol.apply(open, new Command.Acknowledge(ID, ONE), new LogTime(decided.millis() + millis))
                .effects()
                .forEach(effect -> {
                    if (effect instanceof Effect.Completed completed) {
                        throughputCounter.record(completed.transaction());
                    }
                });
    }
}
