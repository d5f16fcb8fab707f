package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The correct offset is zero in all these tests. */
class MajorityTimeTest {

    private static final long YEAR = Duration.ofDays(365).toMillis();
    private static final long JITTER = 50;

    private final MajorityTime time = new MajorityTime();

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 7})
    void minorityOfWrongClocksNeverMovesTheTimeAheadNorAwayOnceItIsCorrect(int voters) {
        int wrong = Math.max(1, (voters - 1) / 2);
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            MajorityTime node = new MajorityTime();
            boolean correct = false;
            for (int second = 0; second < 50; second++) {
                List<Long> readings = new ArrayList<>();
                for (int voter = 0; voter < voters; voter++) {
                    if (random.nextInt(4) > 0) {
                        readings.add(voter < wrong ? random.nextLong(-YEAR, YEAR) : random.nextLong(-JITTER, JITTER));
                    }
                }
                if (random.nextInt(3) == 0) {
                    node.recordReached(random.nextLong(-YEAR, -JITTER));
                }
                long offset = node.update(readings, voters, second * 1_000L).orElse(-YEAR);

                assertThat(offset).as("seed %d", seed).isBetween(correct ? -JITTER : -YEAR, JITTER);
                correct = offset >= -JITTER;
            }
        }
    }

    @Test
    void confirmsNothingWithoutAMajority() {
        assertThat(time.update(List.of(YEAR), 3, 0)).isEmpty();
        assertThat(time.update(List.of(), 0, 0)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400_000, -3_600_000, 60_000, 86_400_000})
    void newProcessTakesTheClockThatIsNearestToTheClustersTime(long error) {
        assertThat(time.update(List.of(0L, error), 3, 0)).isEmpty();

        time.recordReached(-Duration.ofMinutes(29).toMillis());

        assertThat(time.update(List.of(0L, error), 3, 1)).hasValue(0);
    }

    @Test
    void newClusterTakesTheEarlierOfTwoClocks() {
        time.recordReached(-50 * YEAR);

        assertThat(time.update(List.of(0L, YEAR), 3, 0)).hasValue(0);
    }

    @Test
    void laterEvidenceDoesNotMoveAChosenTime() {
        assertThat(time.update(List.of(0L, 0L), 3, 0)).hasValue(0);
        time.recordReached(YEAR);

        assertThat(time.update(List.of(0L, YEAR), 3, 1)).hasValue(0);
    }

    @Test
    void followsAMajorityImmediately() {
        assertThat(time.update(List.of(-YEAR, -YEAR, -YEAR), 3, 0)).hasValue(-YEAR);
        assertThat(time.update(List.of(-YEAR, 0L, 0L), 3, 1)).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(longs = {-60_000, 60_000})
    void singleNodeFollowsOnlyAStepThatLasts(long step) {
        long delay = MajorityTime.SINGLE_NODE_DELAY_MILLIS;
        assertThat(time.update(List.of(0L), 1, 0)).hasValue(0);
        assertThat(time.update(List.of(step), 1, 1_000)).hasValue(0);
        assertThat(time.update(List.of(0L), 1, 6_000)).hasValue(0);

        assertThat(time.update(List.of(step), 1, 10_000)).hasValue(0);
        assertThat(time.update(List.of(step), 1, 10_000 + delay - 1)).hasValue(0);
        assertThat(time.update(List.of(step), 1, 10_000 + delay)).hasValue(step);
    }
}
