package dev.concordat.verification.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.ArrayList;
import java.util.concurrent.Future;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import java.util.concurrent.ExecutorService;
import java.util.Arrays;
import static org.assertj.core.api.Assertions.assertThat;
import org.slf4j.LoggerFactory;
import java.util.LinkedHashMap;
import dev.concordat.participant.SnapshotUnavailableException;
import java.util.concurrent.ScheduledExecutorService;

/** Measures what consistent reads cost the writers, and how long one takes on idle services. */
class ReadsBenchmark {

    private static final Duration READ_INTERVAL = Duration.ofMillis(500);
    private static final int IDLE_SAMPLES = 41;

    private final Settings settings = Settings.ofSystem("64", 7, 4, 60);
    private final Report report = new Report("reads");
    private final LongAdder started = new LongAdder();
    private final Queue<Long> totals = new ConcurrentLinkedQueue<>();

    @Test
    void measure() throws Exception {
        try (PostgresBanks banks = new PostgresBanks(report);
                Coordinators node = new Coordinators(1);
                Services services = new Services("bank", banks, node, Build.CURRENT, "--concordat.participant.snapshots=true");
                HttpCalls caller = HttpCalls.prepared(services, node)) {
            writeAndRead(caller, settings.warmUp(), banks.meter());
            reportReads("During the warm-up");
            underLoad(caller, banks.meter());
            reportReads("Under load");
            idle(caller);
            reportReads("Idle");
        }
    }

    private void underLoad(HttpCalls caller, Meter meter) throws InterruptedException {
        int writers = settings.callers().getLast();
        List<Slice> alone = new ArrayList<>();
        List<Slice> withReads = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            alone.add(Slice.of(caller, writers, settings.slice(), meter));
            withReads.add(writeAndRead(caller, settings.slice(), meter));
        }
        Map<String, List<Slice>> slices = new LinkedHashMap<>();
        slices.put("writers alone", alone);
        slices.put("with two reads a second", withReads);
        report.add(new Table("Consistent reads", writers, slices).markdown());
    }

    /** Each read has its own thread, so that a slow one does not lower the rate. */
    private Slice writeAndRead(HttpCalls caller, Duration length, Meter meter) throws InterruptedException {
        try (ExecutorService readers = Executors.newCachedThreadPool();
                ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            long interval = READ_INTERVAL.toMillis();
            Future<?> reading = timer.scheduleAtFixedRate(() -> readers.execute(() -> read(caller)), interval / 2, interval, TimeUnit.MILLISECONDS);
            Slice slice = Slice.of(caller, settings.callers().getLast(), length, meter);
            reading.cancel(false);
            return slice;
        }
    }

    private void idle(HttpCalls caller) throws InterruptedException {
        double[] transfers = new double[IDLE_SAMPLES];
        double[] reads = new double[IDLE_SAMPLES];
        for (int sample = 0; sample < IDLE_SAMPLES; sample++) {
            transfers[sample] = millisAfterPause(() -> caller.transfer(Accounts.randomId(), Accounts.randomId()));
            reads[sample] = millisAfterPause(() -> read(caller));
        }
        Arrays.sort(transfers);
        Arrays.sort(reads);
        double transfer = transfers[IDLE_SAMPLES / 2];
        double read = reads[IDLE_SAMPLES / 2];
        report.add("Idle p50: transfer %.1f ms, read %.1f ms, ratio %.2f".formatted(transfer, read, read / transfer));
    }

    private static double millisAfterPause(Runnable call) throws InterruptedException {
        Thread.sleep(READ_INTERVAL.dividedBy(2));
        long start = System.nanoTime();
        call.run();
        return (System.nanoTime() - start) / 1e6;
    }

    private void read(HttpCalls caller) {
        started.increment();
        try {
            totals.add(caller.consistentTotal("first-bank", "second-bank"));
        } catch (SnapshotUnavailableException e) {
            LoggerFactory.getLogger(ReadsBenchmark.class).warn("A read failed, problem={}", e.getMessage());
        }
    }

    private void reportReads(String phase) {
        report.add("%s: %d of %d reads succeeded".formatted(phase, totals.size(), started.sumThenReset()));
        assertThat(totals).allMatch(total -> total == 0);
        totals.clear();
    }
}
