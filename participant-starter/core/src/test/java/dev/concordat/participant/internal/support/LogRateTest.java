package dev.concordat.participant.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogRateTest {

    private final AtomicLong nanos = new AtomicLong(-5);
    private final List<Long> reports = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final LogRate rate = new LogRate(reports::add, nanos::get, timers::add);

    private long permittedOf(int lines) {
        return IntStream.range(0, lines).filter(line -> rate.tryAcquire()).count();
    }

    @Test
    void permitsTenLinesInEachSecond() {
        assertThat(permittedOf(25)).isEqualTo(10);
        nanos.addAndGet(Duration.ofMillis(999).toNanos());
        assertThat(permittedOf(1)).isZero();
        nanos.addAndGet(Duration.ofMillis(1).toNanos());
        assertThat(permittedOf(25)).isEqualTo(10);
    }

    @Test
    void reportsEveryOmittedLineOnceWithoutWaitingForAnotherLine() {
        permittedOf(10);
        assertThat(timers).isEmpty();

        permittedOf(15);
        assertThat(timers).hasSize(1);
        timers.remove(0).run();
        permittedOf(2);
        timers.remove(0).run();

        assertThat(reports).containsExactly(15L, 2L);
    }
}
