package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GrowthRuleTest {

    private static final long TOLERANCE = 20;

    private final GrowthRule rule = new GrowthRule(Duration.ofHours(1));

    @Test
    void reportsSteadyGrowthAboveTheTolerance() {
        assertThat(check(minute -> 2L * minute)).hasValue("grows: [64, 84, 104], tolerance 20");
        assertThat(check(minute -> minute)).isEmpty();
    }

    @Test
    void acceptsGrowthInTheFirstHalf() {
        assertThat(check(minute -> 100L * Math.min(minute, 30))).isEmpty();
    }

    @Test
    void acceptsASingleStep() {
        assertThat(check(minute -> minute < 40 ? 0 : 1000)).isEmpty();
        assertThat(check(minute -> minute < 50 ? 0 : 1000)).isEmpty();
    }

    @Test
    void acceptsASawToothWhosePeaksRiseWithTheLoad() {
        assertThat(check(minute -> 100L * minute * (minute % 3))).isEmpty();
    }

    @Test
    void reportsGrowthBelowALargerSawTooth() {
        assertThat(check(minute -> 1000L * (minute % 5) + 2L * minute)).isPresent();
    }

    @Test
    void reportsGrowthDespiteShortDips() {
        assertThat(check(minute -> minute % 10 == 0 ? 0 : 2L * minute)).isPresent();
    }

    @Test
    void rejectsASeriesThatEndsEarly() {
        assertThat(rule.check(series(52, minute -> 0), TOLERANCE)).hasValue("has too few samples");
    }

    private Optional<String> check(IntToLongFunction value) {
        return rule.check(series(60, value), TOLERANCE);
    }

    private static List<GrowthRule.Sample> series(int minutes, IntToLongFunction value) {
        return IntStream.range(0, minutes)
                .mapToObj(minute -> new GrowthRule.Sample(Duration.ofMinutes(minute), value.applyAsLong(minute)))
                .toList();
    }
}
