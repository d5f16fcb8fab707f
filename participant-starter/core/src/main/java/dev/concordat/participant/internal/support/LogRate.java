package dev.concordat.participant.internal.support;

import dev.concordat.protocol.internal.Sleep;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Permits {@value #LINES_PER_SECOND} log lines a second, and reports how many more were left out. Thread-safe. */
public final class LogRate {

    static final int LINES_PER_SECOND = 10;

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final LongConsumer report;
    private final LongSupplier nanos;
    private final Executor afterOneSecond;
    private long windowStart;
    private int permitted;
    private long leftOut;

    /** {@code report} receives the number of lines that were left out, a second after the first of them. */
    public LogRate(LongConsumer report) {
        this(
                report,
                System::nanoTime,
                task -> DaemonThreads.start("concordat-log-rate", () -> {
                    var unused = Sleep.unlessInterrupted(SECOND);
                    task.run();
                }));
    }

    LogRate(LongConsumer report, LongSupplier nanos, Executor afterOneSecond) {
        this.report = report;
        this.nanos = nanos;
        this.afterOneSecond = afterOneSecond;
    }

    /** Returns whether the caller is to log its line. */
    public synchronized boolean tryAcquire() {
        long now = nanos.getAsLong();
        if (permitted == 0 || now - windowStart >= SECOND.toNanos()) {
            windowStart = now;
            permitted = 0;
        }
        if (permitted < LINES_PER_SECOND) {
            permitted++;
            return true;
        }
        if (leftOut++ == 0) {
            afterOneSecond.execute(() -> report.accept(takeLeftOut()));
        }
        return false;
    }

    private synchronized long takeLeftOut() {
        long count = leftOut;
        leftOut = 0;
        return count;
    }
}
