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
    private final AdmissionLimiter workload = new AdmissionLimiter(Duration.ZERO, nanos::get);

    private int enterAll() {
        int entered = 0;
        while (workload.enter()) {
            entered++;
        }
        return entered;
    }

    @Test
    void admitsCallsUpToTheLimit() {
        assertThat(enterAll()).isEqualTo(AdmissionLimiter.MOST_WORKED_ON);

        workload.leave();
        assertThat(enterAll()).isEqualTo(1);
    }

    @Test
    void reportsWhetherAtMostOneCallIsActive() {
        assertThat(workload.isOneCallAtMost()).isTrue();
        workload.enter();
        assertThat(workload.isOneCallAtMost()).isTrue();
        workload.enter();
        assertThat(workload.isOneCallAtMost()).isFalse();
        workload.leave();
        assertThat(workload.isOneCallAtMost()).isTrue();
    }

    /** This applies to a commit in a group, which holds fewer permits than it has commits. */
    @Test
    void waitingCallWithoutItsOwnPermitReleasesNone() {
        enterAll();

        int entered = workload.alsoWorkOn(() -> workload.whileWaiting(this::enterAll));

        assertThat(entered).isZero();
        assertThat(workload.enter()).isFalse();
        workload.leave();
        assertThat(workload.enter()).isTrue();
    }

    @Test
    void callWaitingForParticipantsReleasesItsPermit() {
        enterAll();

        assertThat(workload.whileWaiting(this::enterAll)).isEqualTo(1);
        assertThat(workload.enter()).as("the one that waited works again").isFalse();
        workload.leave();
        assertThat(workload.enter()).isFalse();
        workload.leave();
        assertThat(workload.enter()).isTrue();
    }

    /** A group waits, and so does each commit within it. */
    @Test
    void nestedWaitReleasesPermitsOnlyOnce() {
        workload.enter(AdmissionLimiter.MOST_OF_ONE);

        int entered = workload.whileWaiting(() -> workload.whileWaiting(this::enterAll));

        assertThat(entered).isEqualTo(AdmissionLimiter.MOST_WORKED_ON);
    }

    @Test
    void limitsWaitingCallsInAdditionToActiveOnes() {
        assertThat(waitingInEachOther(0)).isEqualTo(AdmissionLimiter.MOST_WORKED_ON + AdmissionLimiter.MOST_WAITING);
        assertThat(enterAll()).isEqualTo(AdmissionLimiter.MOST_WORKED_ON);
    }

    /** A short burst causes no rejections. */
    @Test
    void queuesAShortBurst() {
        AdmissionLimiter patient = new AdmissionLimiter(Duration.ofMinutes(1), nanos::get);
        for (int i = 0; i < AdmissionLimiter.MOST_WORKED_ON; i++) {
            assertThat(patient.enter()).isTrue();
        }
        CompletableFuture<Boolean> next = CompletableFuture.supplyAsync(patient::enter);
        assertThat(next).isNotDone();

        patient.leave();

        assertThat(next.orTimeout(1, TimeUnit.MINUTES).join()).isTrue();
    }

    /** Each queued request holds its buffers: 1,500 of them leave a small heap no memory for any work. */
    @Test
    void rejectsImmediatelyWhenTheQueueIsFull() {
        AdmissionLimiter patient = new AdmissionLimiter(Duration.ofMinutes(1), nanos::get);
        for (int i = 0; i < AdmissionLimiter.MOST_WORKED_ON; i++) {
            assertThat(patient.enter()).isTrue();
        }
        List<CompletableFuture<Boolean>> crowd = IntStream.range(0, AdmissionLimiter.MOST_AT_THE_DOOR + 20)
                .mapToObj(i -> CompletableFuture.supplyAsync(patient::enter, Thread::startVirtualThread))
                .toList();
        Awaitility.await()
                .until(() -> crowd.stream().filter(CompletableFuture::isDone).count() == 20);
        assertThat(crowd).filteredOn(CompletableFuture::isDone).allSatisfy(refused -> assertThat(refused.join())
                .isFalse());

        patient.leave(AdmissionLimiter.MOST_AT_THE_DOOR);

        assertThat(crowd.stream().filter(CompletableFuture::join)).hasSize(AdmissionLimiter.MOST_AT_THE_DOOR);
    }

    /**
     * Otherwise, at ten times its capacity in grouped commits, a node delays every served request by a quarter of a
     * second.
     */
    @Test
    void queuesNoMoreWorkThanIsActiveAfterARejection() {
        AdmissionLimiter full = new AdmissionLimiter(Duration.ofMinutes(1), nanos::get);
        assertThat(waitingOf(full, 1, AdmissionLimiter.MOST_AT_THE_DOOR + 1))
                .isEqualTo(AdmissionLimiter.MOST_AT_THE_DOOR);

        assertThat(waitingOf(full, AdmissionLimiter.MOST_OF_ONE, 10)).isEqualTo(2);

        nanos.addAndGet(AdmissionLimiter.OVERLOADED_FOR.toNanos());
        assertThat(waitingOf(full, AdmissionLimiter.MOST_OF_ONE, 10))
                .as("a burst")
                .isEqualTo(10);
    }

    /**
     * Returns how many of the calls queue while all permits are taken. They are served afterwards, which restores the
     * initial state.
     */
    private static int waitingOf(AdmissionLimiter workload, int placesOfEach, int count) {
        assertThat(workload.enter(AdmissionLimiter.MOST_WORKED_ON)).isTrue();
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Thread caller = Thread.startVirtualThread(() -> {
                if (workload.enter(placesOfEach)) {
                    workload.leave(placesOfEach);
                }
            });
            callers.add(caller);
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> caller.getState() == Thread.State.TIMED_WAITING || !caller.isAlive());
        }
        int waiting = (int) callers.stream().filter(Thread::isAlive).count();
        workload.leave(AdmissionLimiter.MOST_WORKED_ON);
        Awaitility.await().until(() -> callers.stream().noneMatch(Thread::isAlive));
        return waiting;
    }

    /** Nests calls: each admitted call waits, and the next one arrives meanwhile. */
    private int waitingInEachOther(int before) {
        if (!workload.enter()) {
            return before;
        }
        try {
            return workload.whileWaiting(() -> waitingInEachOther(before + 1));
        } finally {
            workload.leave();
        }
    }
}
