package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class AdmissionLimiterTest {

    private final AtomicLong nanos = new AtomicLong();
    private final AdmissionLimiter limiter = new AdmissionLimiter(Duration.ZERO, nanos::get);

    private int enterAll() {
        int entered = 0;
        while (limiter.tryAcquire(1)) {
            entered++;
        }
        return entered;
    }

    @Test
    void admitsCallsUpToTheLimit() {
        assertThat(enterAll()).isEqualTo(AdmissionLimiter.MAX_PERMITS);

        limiter.release(1);
        assertThat(enterAll()).isEqualTo(1);
    }

    @Test
    void reportsWhetherAtMostOneCallIsActive() {
        assertThat(limiter.hasAtMostOneRequest()).isTrue();
        limiter.tryAcquire(1);
        assertThat(limiter.hasAtMostOneRequest()).isTrue();
        limiter.tryAcquire(1);
        assertThat(limiter.hasAtMostOneRequest()).isFalse();
        limiter.release(1);
        assertThat(limiter.hasAtMostOneRequest()).isTrue();
    }

    /** This applies to a commit in a group, which holds fewer permits than it has commits. */
    @Test
    void waitingCallWithoutItsOwnPermitReleasesNone() {
        enterAll();

        int entered = limiter.runWithExtraPermit(() -> limiter.runWithoutPermits(this::enterAll));

        assertThat(entered).isZero();
        assertThat(limiter.tryAcquire(1)).isFalse();
        limiter.release(1);
        assertThat(limiter.tryAcquire(1)).isTrue();
    }

    @Test
    void callWaitingForParticipantsReleasesItsPermit() {
        enterAll();

        assertThat(limiter.runWithoutPermits(this::enterAll)).isEqualTo(1);
        assertThat(limiter.tryAcquire(1)).as("the one that waited works again").isFalse();
        limiter.release(1);
        assertThat(limiter.tryAcquire(1)).isFalse();
        limiter.release(1);
        assertThat(limiter.tryAcquire(1)).isTrue();
    }

    /** A group waits, and so does each commit within it. */
    @Test
    void nestedWaitReleasesPermitsOnlyOnce() {
        limiter.tryAcquire(AdmissionLimiter.MAX_PERMITS_PER_REQUEST);

        int entered = limiter.runWithoutPermits(() -> limiter.runWithoutPermits(this::enterAll));

        assertThat(entered).isEqualTo(AdmissionLimiter.MAX_PERMITS);
    }

    @Test
    void limitsWaitingCallsInAdditionToActiveOnes() {
        assertThat(waitingInEachOther(0)).isEqualTo(AdmissionLimiter.MAX_PERMITS + AdmissionLimiter.MAX_WAITING);
        assertThat(enterAll()).isEqualTo(AdmissionLimiter.MAX_PERMITS);
    }

    /** A short burst causes no rejections. */
    @Test
    void queuesAShortBurst() {
        AdmissionLimiter withLongTimeout = new AdmissionLimiter(Duration.ofMinutes(1), nanos::get);
        for (int i = 0; i < AdmissionLimiter.MAX_PERMITS; i++) {
            assertThat(withLongTimeout.tryAcquire(1)).isTrue();
        }
        CompletableFuture<Boolean> next = CompletableFuture.supplyAsync(() -> withLongTimeout.tryAcquire(1));
        assertThat(next).isNotDone();

        withLongTimeout.release(1);

        assertThat(next.orTimeout(1, TimeUnit.MINUTES).join()).isTrue();
    }

    /** Each queued request holds its buffers: 1,500 of them leave a small heap no memory for any work. */
    @Test
    void rejectsImmediatelyWhenTheQueueIsFull() {
        AdmissionLimiter withLongTimeout = new AdmissionLimiter(Duration.ofMinutes(1), nanos::get);
        for (int i = 0; i < AdmissionLimiter.MAX_PERMITS; i++) {
            assertThat(withLongTimeout.tryAcquire(1)).isTrue();
        }
        List<CompletableFuture<Boolean>> waiters = IntStream.range(0, AdmissionLimiter.MAX_QUEUED + 20)
                .mapToObj(i ->
                        CompletableFuture.supplyAsync(() -> withLongTimeout.tryAcquire(1), Thread::startVirtualThread))
                .toList();
        Awaitility.await()
                .until(() -> waiters.stream().filter(CompletableFuture::isDone).count() == 20);
        assertThat(waiters)
                .filteredOn(CompletableFuture::isDone)
                .allSatisfy(refused -> assertThat(refused.join()).isFalse());

        withLongTimeout.release(AdmissionLimiter.MAX_QUEUED);

        assertThat(waiters.stream().filter(CompletableFuture::join)).hasSize(AdmissionLimiter.MAX_QUEUED);
    }

    /**
     * Otherwise, at ten times its capacity in grouped commits, a node delays every served request by a quarter of a
     * second.
     */
    @Test
    void queuesNoMoreWorkThanIsActiveAfterARejection() {
        AdmissionLimiter full = new AdmissionLimiter(Duration.ofMinutes(1), nanos::get);
        assertThat(waitingOf(full, 1, AdmissionLimiter.MAX_QUEUED + 1)).isEqualTo(AdmissionLimiter.MAX_QUEUED);

        assertThat(waitingOf(full, AdmissionLimiter.MAX_PERMITS_PER_REQUEST, 10))
                .isEqualTo(2);

        nanos.addAndGet(AdmissionLimiter.OVERLOADED_FOR.toNanos());
        assertThat(waitingOf(full, AdmissionLimiter.MAX_PERMITS_PER_REQUEST, 10))
                .as("a burst")
                .isEqualTo(10);
    }

    /**
     * Returns how many of the calls queue while all permits are taken. They are served afterwards, which restores the
     * initial state.
     */
    private static int waitingOf(AdmissionLimiter limiter, int permitsEach, int count) {
        assertThat(limiter.tryAcquire(AdmissionLimiter.MAX_PERMITS)).isTrue();
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Thread caller = Thread.startVirtualThread(() -> {
                if (limiter.tryAcquire(permitsEach)) {
                    limiter.release(permitsEach);
                }
            });
            callers.add(caller);
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> caller.getState() == Thread.State.TIMED_WAITING || !caller.isAlive());
        }
        int waiting = (int) callers.stream().filter(Thread::isAlive).count();
        limiter.release(AdmissionLimiter.MAX_PERMITS);
        Awaitility.await().until(() -> callers.stream().noneMatch(Thread::isAlive));
        return waiting;
    }

    /** Nests calls: each admitted call waits, and the next one arrives meanwhile. */
    private int waitingInEachOther(int before) {
        if (!limiter.tryAcquire(1)) {
            return before;
        }
        try {
            return limiter.runWithoutPermits(() -> waitingInEachOther(before + 1));
        } finally {
            limiter.release(1);
        }
    }
}
