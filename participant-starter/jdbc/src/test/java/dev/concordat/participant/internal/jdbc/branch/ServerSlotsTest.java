package dev.concordat.participant.internal.jdbc.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.SlotClaims;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class ServerSlotsTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private final Semaphore waits = new Semaphore(0);
    private final ServerSlots slots = new ServerSlots(new SlotClaims(0, Duration.ofSeconds(5)), 1, waits::release);

    /**
     * A waiter woken by an update is in no queue until it has the lock again. A caller that arrives just then must
     * still count it.
     */
    @Test
    void wokenWaiterStillCountsAsWaiting() throws Exception {
        slots.query(SlotClaims::tryBeginScan);
        slots.update(claims -> claims.onScan(1, List.of("somebody's")));
        CompletableFuture<Boolean> first = CompletableFuture.supplyAsync(() -> slots.await(0, LONG, none -> {}));
        waits.acquire();
        // The lock becomes free only once the first caller waits.
        assertThat(slots.hasWaiters()).isTrue();

        slots.update(claims -> {
            slots.update(news -> {});
            assertThat(slots.await(0, LONG, none -> {})).isFalse();
        });

        slots.query(SlotClaims::tryBeginScan);
        slots.update(claims -> claims.onScan(1, List.of()));
        assertThat(first.get()).isTrue();
    }
}
