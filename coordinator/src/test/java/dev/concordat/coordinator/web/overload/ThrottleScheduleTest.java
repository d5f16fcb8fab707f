package dev.concordat.coordinator.web.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThrottleScheduleTest {

    private static final long SECOND = 1_000_000_000;

    private final ThrottleSchedule turns = new ThrottleSchedule();

    private long[] takeAtOnce(int refusals, long now) {
        return LongStream.range(0, refusals)
                .map(i -> turns.recordRejection(now))
                .toArray();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -5 * SECOND, Long.MAX_VALUE})
    void firstRejectionsOfASecondAreNotDelayed(long now) {
        assertThat(takeAtOnce(ThrottleSchedule.PER_SECOND, now)).containsOnly(0);
        assertThat(turns.recordRejection(now)).isPositive();
    }

    @Test
    void rejectionsWithinTheRateAreNeverDelayed() {
        long each = SECOND / ThrottleSchedule.PER_SECOND + 1;

        assertThat(LongStream.range(0, 10L * ThrottleSchedule.PER_SECOND).map(i -> turns.recordRejection(i * each)))
                .containsOnly(0L);
    }

    @Test
    void rejectionsBeyondTheRateAreSpacedOut() {
        takeAtOnce(ThrottleSchedule.PER_SECOND, 0);
        long[] waits = takeAtOnce(ThrottleSchedule.PER_SECOND, 0);

        assertThat(waits).isSorted().doesNotHaveDuplicates();
        assertThat(waits[waits.length - 1]).isBetween(SECOND * 9 / 10, SECOND);
    }

    @Test
    void newClientsAreDelayedWithJitterOnlyWhileOthersWait() {
        assertThat(turns.newConnectionDelay(0)).isZero();
        takeAtOnce(ThrottleSchedule.PER_SECOND, 0);
        assertThat(turns.newConnectionDelay(0)).isZero();
        long[] waits = takeAtOnce(ThrottleSchedule.PER_SECOND / 2, 0);
        long last = waits[waits.length - 1];

        assertThat(LongStream.range(0, 1_000).map(i -> turns.newConnectionDelay(0)))
                .allMatch(wait -> wait >= last / 2 && wait <= last)
                .anyMatch(wait -> wait < last * 5 / 8)
                .anyMatch(wait -> wait > last * 7 / 8);
        assertThat(turns.newConnectionDelay(SECOND)).isZero();
    }

    @Test
    void delayIsCappedAndJitteredForAnyNumberOfClients() {
        takeAtOnce(100 * ThrottleSchedule.PER_SECOND, 0);

        assertThat(LongStream.of(takeAtOnce(1_000, 0)))
                .allMatch(wait ->
                        wait >= ThrottleSchedule.MAX_DELAY_NANOS * 3 / 4 && wait <= ThrottleSchedule.MAX_DELAY_NANOS)
                .anyMatch(wait -> wait < ThrottleSchedule.MAX_DELAY_NANOS * 13 / 16)
                .anyMatch(wait -> wait > ThrottleSchedule.MAX_DELAY_NANOS * 15 / 16);
        assertThat(turns.recordRejection(3 * SECOND))
                .as("soon after, they are forgotten")
                .isZero();
    }
}
