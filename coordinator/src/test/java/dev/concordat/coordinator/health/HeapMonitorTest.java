package dev.concordat.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class HeapMonitorTest {

    private final NodeVitals vitals = new NodeVitals();
    private final Heap heap = new Heap();
    private final HeapMonitor monitor = new HeapMonitor(heap, vitals);

    /** A fake heap of size 400, so that the threshold is 100. */
    private static final class Heap implements HeapMonitor.HeapProbe {
        private long alive;
        private long garbage;
        private long nanos;
        private long collectionTakes;
        private int collections;

        @Override
        public long maxBytes() {
            return 400;
        }

        @Override
        public long freeBytes() {
            return 400 - alive - garbage;
        }

        @Override
        public void collect() {
            collections++;
            garbage = 0;
            nanos += collectionTakes;
        }

        @Override
        public long nanos() {
            return nanos;
        }
    }

    private boolean isLowAfter(Duration time) {
        heap.nanos += time.toNanos();
        monitor.check();
        return Objects.requireNonNull(vitals.heap()).low();
    }

    @Test
    void triggersNoCollectionWithEnoughFreeMemory() {
        heap.alive = 200;
        heap.garbage = 100;

        assertThat(isLowAfter(Duration.ofSeconds(1))).isFalse();
        assertThat(heap.collections).isZero();
    }

    @Test
    void distinguishesGarbageFromLiveData() {
        heap.alive = 200;
        heap.garbage = 101;

        assertThat(isLowAfter(Duration.ofSeconds(1))).isFalse();
        assertThat(heap.collections).isEqualTo(1);
    }

    @Test
    void heapStaysLowUntilFreeMemoryExceedsTheThresholdByAnEighth() {
        heap.alive = 301;
        assertThat(isLowAfter(Duration.ofSeconds(1))).isTrue();

        heap.alive = 289;
        assertThat(isLowAfter(Duration.ofSeconds(11))).isTrue();

        heap.alive = 288;
        assertThat(isLowAfter(Duration.ofSeconds(1))).isFalse();
    }

    @Test
    void toleratesGarbageOfHalfTheThresholdBetweenCollections() {
        heap.alive = 280;
        heap.garbage = 30;
        assertThat(isLowAfter(Duration.ofSeconds(1))).isFalse();

        heap.garbage = 70;
        assertThat(isLowAfter(Duration.ofSeconds(1))).isFalse();
        assertThat(heap.collections).isEqualTo(1);

        heap.garbage = 71;
        assertThat(isLowAfter(Duration.ofSeconds(1))).isFalse();
        assertThat(heap.collections).isEqualTo(2);

        heap.alive = 351;
        assertThat(isLowAfter(Duration.ofSeconds(1))).isTrue();
        assertThat(isLowAfter(Duration.ofSeconds(1))).isTrue();
        assertThat(heap.collections).isEqualTo(3);
    }

    @Test
    void collectionsTakeAtMostAFiftiethOfTheTime() {
        heap.alive = 350;
        heap.collectionTakes = Duration.ofSeconds(1).toNanos();
        for (int second = 0; second < 200; second++) {
            isLowAfter(Duration.ofSeconds(1));
        }

        assertThat(heap.collections).isEqualTo(4);
    }

    @Test
    void probesTheHeapOfThisProcess() {
        OldGeneration real = new OldGeneration();

        assertThat(real.maxBytes())
                .isPositive()
                .isLessThanOrEqualTo(Runtime.getRuntime().maxMemory());
        assertThat(real.freeBytes()).isBetween(1L, real.maxBytes());
    }
}
