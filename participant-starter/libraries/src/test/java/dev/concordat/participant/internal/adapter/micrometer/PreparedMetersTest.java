package dev.concordat.participant.internal.adapter.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that the meters show the database with the fewest free slots. */
class PreparedMetersTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private static DatabaseChecker checkerWith(@Nullable DatabaseStatus databaseStatus) {
        DatabaseChecker checker = mock();
        when(checker.lastStatus()).thenReturn(databaseStatus);
        return checker;
    }

    private double gaugeValue(ParticipantMetric metric) {
        return registry.get(metric.getName()).gauge().value();
    }

    @Test
    void showsTheDatabaseWithTheFewestFreeSlots() {
        DatabaseStatus wide = new DatabaseStatus(3, List.of(), List.of(), 50);
        DatabaseStatus tight = new DatabaseStatus(4, List.of("a", "b"), List.of(), 7);
        new PreparedMeters(() -> List.of(checkerWith(wide), checkerWith(null), checkerWith(tight))).bindTo(registry);

        assertThat(gaugeValue(ParticipantMetric.SLOTS_USED)).isEqualTo(2);
        assertThat(gaugeValue(ParticipantMetric.SLOTS_MAX)).isEqualTo(4);
        assertThat(gaugeValue(ParticipantMetric.OLDEST_PREPARED)).isEqualTo(7);
    }

    @Test
    void showsNoValueBeforeTheFirstCheck() {
        new PreparedMeters(() -> List.of(checkerWith(null))).bindTo(registry);

        assertThat(gaugeValue(ParticipantMetric.SLOTS_USED)).isNaN();
    }
}
