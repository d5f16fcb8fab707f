package dev.concordat.coordinator.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.ParticipantName;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CoordinatorMetersTest {

    private static final ParticipantName BANK = new ParticipantName("bank");

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ReplicatedLog log = mock();

    @BeforeEach
    void measure() {
        new CoordinatorMeters(registry, log, new AppliedFeed(), new NodeVitals(), InstantSource.system());
    }

    private double unreachableAfter(@Nullable String error) {
        CoordinatorState state = CoordinatorState.empty();
        LogTime now = new LogTime(System.currentTimeMillis());
        for (Command command : new Command[] {
            new Command.Register(BANK, "a", "http://localhost:1", Duration.ofSeconds(15)),
            new Command.ReportReach(BANK, "no connection"),
            new Command.ReportReach(BANK, error)
        }) {
            state = Protocol.apply(state, command, now).state();
        }
        when(log.applied()).thenReturn(state);
        return registry.get(CoordinatorMetric.UNREACHABLE.getName()).gauge().value();
    }

    @Test
    void participantCountsAsUnreachableUntilACallReachesIt() {
        assertThat(unreachableAfter("no connection")).isOne();
        assertThat(unreachableAfter(null)).isZero();
    }
}
