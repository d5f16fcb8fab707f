package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.SharedServers;
import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.client.RestClient;

/** Tests what ShedLock and Spring Integration expect of their locks. */
@ExtendWith({Ledgers.Shared.class, OutputCaptureExtension.class})
class LockAdaptersIT {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Ledgers ledgers;
    private final LockRegistry<?> registry;
    private final DistributedLocks others;

    LockAdaptersIT(Ledgers ledgers) {
        this.ledgers = ledgers;
        this.registry = ledgers.bean(0, LockRegistry.class);
        this.others = ledgers.bean(1, DistributedLocks.class);
    }

    /** Ends a lock without its holder's knowledge. */
    private static void revoke(String name) {
        String url = SharedServers.shared().coordinator() + "/v1/locks/" + name;
        RestClient http = UnseenClient.builder().build();
        Object token = Objects.requireNonNull(http.get().uri(url).retrieve().body(Map.class))
                .get("token");
        http.delete().uri(url + "?token=" + token).retrieve().toBodilessEntity();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tryLock", "timedTryLock", "lock", "unlock"})
    void nextOperationReportsALostLock(String operation) throws InterruptedException {
        Lock lock = registry.obtain(operation);
        assertThat(lock.tryLock()).isTrue();
        revoke(operation);

        switch (operation) {
            case "tryLock" -> assertThat(lock.tryLock()).isFalse();
            case "timedTryLock" -> assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isFalse();
            case "lock" -> assertThatThrownBy(lock::lock).isInstanceOf(ConcurrentModificationException.class);
            default -> {}
        }

        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void leaderStepsDownAfterLosingItsLockAndCanLeadAgain() throws Exception {
        LockRegistryLeaderInitiator election = new LockRegistryLeaderInitiator(registry);
        election.setHeartBeatMillis(50);
        election.start();
        try {
            await().until(() -> election.getContext().isLeader());
            Future<Optional<TimedLock>> rival =
                    ledgers.threads.submit(() -> others.tryAcquire("leader", MINUTE, MINUTE));
            await().untilAsserted(() -> assertThat(UnseenClient.builder()
                            .build()
                            .get()
                            .uri(SharedServers.shared().coordinator() + "/v1/locks/leader")
                            .retrieve()
                            .body(String.class))
                    .contains("ledger-1:"));
            revoke("leader");

            await().until(() -> !election.getContext().isLeader());
            rival.get().orElseThrow().close();
            await().until(() -> election.getContext().isLeader());
        } finally {
            election.destroy();
        }
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry")
    void registryReturnsDistributedLocks() throws InterruptedException {
        DistributedLock lock = (DistributedLock) registry.obtain("typed");

        lock.lock(MINUTE);
        assertThat(lock.tryLock(Duration.ZERO, MINUTE)).isTrue();
        lock.unlock();
        assertThat(others.tryAcquire("typed", MINUTE)).isEmpty();
        lock.unlock();
        assertThat(others.tryAcquire("typed", MINUTE)).isPresent();
        assertThat(lock).isEqualTo(registry.obtain("typed"));
    }

    @Test
    void interruptedThreadReleasesItsLocks() {
        for (int round = 0; round < 10; round++) {
            Lock lock = registry.obtain("interrupted");
            assertThat(lock.tryLock()).isTrue();
            Thread.currentThread().interrupt();
            lock.unlock();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private Optional<SimpleLock> job(int service, String name, Duration atMost) {
        return ledgers.bean(service, LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), name, atMost, Duration.ZERO));
    }

    @Test
    void jobThatAnotherServiceBlocksIsLoggedOnce(CapturedOutput log) {
        SimpleLock running = job(0, "cleanup", MINUTE).orElseThrow();

        assertThat(job(0, "cleanup", MINUTE)).isEmpty();
        assertThat(log).doesNotContain("scheduler-scope");
        assertThat(job(1, "cleanup", MINUTE)).isEmpty();
        assertThat(job(1, "cleanup", MINUTE)).isEmpty();
        assertThat(log)
                .containsOnlyOnce("concordat.locks.scheduler-scope=service")
                .contains("lock=cleanup, holder=ledger-0");
        running.unlock();
    }

    @Test
    void lockAtMostForMayBeADay() {
        assertThat(job(0, "daily", Duration.ofDays(1))).hasValueSatisfying(SimpleLock::unlock);
    }

    @Test
    void excessiveLockAtMostForNamesTheAttributeAndTheSetting() {
        assertThatThrownBy(() -> job(0, "yearly", Duration.ofDays(300)))
                .hasMessageContainingAll("lockAtMostFor", "concordat.max-lock-ttl");
    }
}
