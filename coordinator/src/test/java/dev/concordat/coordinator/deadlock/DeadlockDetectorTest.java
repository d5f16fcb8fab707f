package dev.concordat.coordinator.deadlock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.WaitsRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the instance that holds a victim's rows is notified, while the victim waits in another instance. */
class DeadlockDetectorTest {

    private static final String SURVIVOR = id(0);
    private static final String VICTIM = id(1);

    private long now;
    private final SimulatedLeader leader = new SimulatedLeader(() -> now, null, () -> false, victim -> {});

    private static String id(long millis) {
        return TransactionId.of(SimulatedLeader.START + millis, new byte[TransactionId.RANDOM_BYTES])
                .value();
    }

    private List<String> report(String service, String waiter, String holder) {
        var wait = new WaitsRequest.Wait(
                waiter, "2", "w", new WaitsRequest.Holder(null, null, null, service, 1), null, null);
        return report(service, List.of(wait), List.of(new WaitsRequest.Hold(holder, service, 1)));
    }

    private List<String> report(String service, List<WaitsRequest.Wait> waits, List<WaitsRequest.Hold> holds) {
        return leader.report(new WaitsRequest(service, "i", waits, holds, null)).orElseThrow().deadlocks().stream()
                .map(DeadlockView::victim)
                .toList();
    }

    @BeforeEach
    void confirmCycle() {
        for (int round = 0; round < 3; round++) {
            report("left", SURVIVOR, VICTIM);
            report("right", VICTIM, SURVIVOR);
        }
        assertThat(leader.remembered()).hasSize(1);
    }

    @Test
    void holderIsNotifiedOnceTheVictimNoLongerWaits() {
        assertThat(report("left", SURVIVOR, VICTIM)).isEmpty();

        report("right", List.of(), List.of());

        assertThat(report("left", SURVIVOR, VICTIM)).containsExactly(VICTIM);
    }

    @Test
    void holderIsNotifiedAfterASecondIfTheCancellationFails() {
        now = 999;
        assertThat(report("right", VICTIM, SURVIVOR)).containsExactly(VICTIM);
        assertThat(report("left", SURVIVOR, VICTIM)).isEmpty();

        now = 1_000;

        assertThat(report("left", SURVIVOR, VICTIM)).containsExactly(VICTIM);
    }
}
