package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the limits on stalled handlers, with simulated time. */
class RunningHandlersTest {

    @Test
    void stalledMethodGetsOneMoreThanALaneAndOthersGetANewLane() {
        AtomicLong nanos = new AtomicLong();
        try (RunningHandlers running = new RunningHandlers(8, nanos::get)) {
            IntStream.range(0, 8).forEach(i -> running.tryStart(key(i), "stuck"));
            assertThat(running.lane()).isZero();

            nanos.set(Duration.ofSeconds(1).toNanos());

            assertThat(running.lane()).isPositive();
            assertThat(running.tryStart(key(8), "stuck")).isTrue();
            assertThat(running.tryStart(key(9), "stuck")).isFalse();
            assertThat(running.tryStart(key(10), "other")).isTrue();
            assertThat(running.finish(key(0))).isTrue();
            assertThat(running.finish(key(10))).isFalse();
        }
    }

    private static BranchKey key(int number) {
        return new BranchKey(TransactionId.of(number, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1.0tcc"));
    }
}
