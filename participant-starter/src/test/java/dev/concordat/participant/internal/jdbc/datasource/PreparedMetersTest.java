package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.jdbc.dialect.Vitals;
import dev.concordat.participant.internal.recovery.ParticipantMetric;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that the meters show the database with the fewest free slots. */
class PreparedMetersTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private static DatabaseChecker saw(@Nullable Vitals vitals) {
        DatabaseChecker doctor = mock();
        when(doctor.last()).thenReturn(vitals);
        return doctor;
    }

    private double shown(ParticipantMetric metric) {
        return registry.get(metric.getName()).gauge().value();
    }

    @Test
    void showsTheDatabaseWithTheFewestFreeSlots() {
        Vitals wide = new Vitals(3, List.of(), List.of(), 50);
        Vitals tight = new Vitals(4, List.of("a", "b"), List.of(), 7);
        new PreparedMeters(() -> List.of(saw(wide), saw(null), saw(tight))).bindTo(registry);

        assertThat(shown(ParticipantMetric.SLOTS_USED)).isEqualTo(2);
        assertThat(shown(ParticipantMetric.SLOTS_MAX)).isEqualTo(4);
        assertThat(shown(ParticipantMetric.OLDEST_PREPARED)).isEqualTo(7);
    }

    @Test
    void showsNoValueBeforeTheFirstCheck() {
        new PreparedMeters(() -> List.of(saw(null))).bindTo(registry);

        assertThat(shown(ParticipantMetric.SLOTS_USED)).isNaN();
    }
}
