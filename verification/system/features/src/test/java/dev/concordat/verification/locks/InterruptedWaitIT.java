package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.verification.site.SharedServers;
import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.web.client.RestClient;

/** Tests a wait that is granted before the coordinator notices that its thread was interrupted. */
@ExtendWith(Ledgers.Shared.class)
class InterruptedWaitIT {

    private static final String NAME = "cancelled-wait";
    private static final Duration TTL = Duration.ofHours(1);
    private static final Duration WAIT = Duration.ofSeconds(30);

    @Test
    void cancelledWaiterDoesNotKeepTheLock(Ledgers ledgers) throws InterruptedException {
        DistributedLocks locks = ledgers.bean(0, DistributedLocks.class);
        RestClient http = RestClient.create(SharedServers.shared().coordinator() + "/v1/locks/" + NAME);
        for (int round = 0; round < 3; round++) {
            TimedLock held = locks.tryAcquire(NAME, TTL, WAIT).orElseThrow();
            Future<?> waiter = ledgers.threads.submit(() -> {
                ledgers.bean(1, DistributedLocks.class)
                        .tryAcquire(NAME, TTL, WAIT)
                        .ifPresent(TimedLock::close);
                return true;
            });
            await().atMost(WAIT)
                    .untilAsserted(() ->
                            assertThat(http.get().retrieve().body(String.class)).contains("ledger-1:"));
            waiter.cancel(true);
            held.close();
        }

        assertThat(locks.tryAcquire(NAME, TTL, WAIT)).hasValueSatisfying(TimedLock::close);
    }
}
