package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StarvationWaitTest {

    private static final Duration INTERVAL = Duration.ofMillis(4);
    private static final long CPU_NANOS = INTERVAL.toNanos() / 4;

    @Test
    void lastsUntilTheThreadHasHadItsCpuTime() throws InterruptedException {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();

        new StarvationWait().awaitCpu(INTERVAL.multipliedBy(10));

        assertThat(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before)
                .isGreaterThanOrEqualTo(10 * CPU_NANOS);
    }

    @Test
    void outlastsTheIntervalOnAStarvedMachine() throws InterruptedException {
        long start = System.nanoTime();
        AtomicLong cpu = new AtomicLong();

        new StarvationWait(() -> cpu.updateAndGet(any -> (System.nanoTime() - start) / 50)).awaitCpu(INTERVAL);

        assertThat(cpu).hasValueGreaterThanOrEqualTo(CPU_NANOS);
    }

    @Test
    void onlySleepsIfTheJvmMeasuresNoCpuTime() throws InterruptedException {
        Deadline end = Deadline.after(INTERVAL);

        new StarvationWait(() -> -1).awaitCpu(INTERVAL);

        assertThat(end.isExpired()).isTrue();
    }

    @Test
    void endsWhenTheThreadIsInterrupted() {
        Thread.currentThread().interrupt();

        assertThatExceptionOfType(InterruptedException.class)
                .isThrownBy(() -> new StarvationWait(() -> 0).awaitCpu(INTERVAL));
    }
}
