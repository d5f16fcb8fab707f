package dev.concordat.participant.internal.adapter.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.jdbc.purge.PurgeSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeMetersTest {

    private final MeterRegistry meters = new SimpleMeterRegistry();

    @Test
    void showsTheBacklogOfATableOnceItHasBeenRead() {
        Purge<Long> purge = mock();
        when(purge.name()).thenReturn("concordat_fence");
        PurgeSource source = () -> List.of(purge);
        new PurgeMeters(() -> List.of(source)).bindTo(meters);
        assertThat(gauge("oldest.age")).isNaN();

        when(purge.backlog()).thenReturn(new Purge.Backlog(Duration.ofMillis(1_500), 7, 0));

        assertThat(gauge("oldest.age")).isEqualTo(1.5);
        assertThat(gauge("overdue")).isEqualTo(7);
    }

    private double gauge(String name) {
        return meters.get("concordat.purge." + name)
                .tag("table", "concordat_fence")
                .gauge()
                .value();
    }
}
