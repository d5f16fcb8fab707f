package dev.concordat.verification.probe;

import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs plans in separate processes and kills some of them. Finished runs are verified while others continue. Not
 * thread-safe.
 */
final class KillsProbe implements AutoCloseable {

    /** The number of plans that run concurrently. */
    private static final int CONCURRENCY = Integer.getInteger("probe.at-once", 4);

    private final KillTestBed bed;
    private final KillSchedule schedule;
    private final RunVerifier runVerifier;
    private final Semaphore slots = new Semaphore(CONCURRENCY);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    KillsProbe(KillTestBed bed, KillSchedule schedule) {
        this.bed = bed;
        this.schedule = schedule;
        this.runVerifier = new RunVerifier(bed, bed::deadProcesses, Duration.ofSeconds(30));
    }

    /** Returns when all plans have begun. The future completes when their runs have settled and are verified. */
    Future<List<Probe.Run>> run(List<Plan> plans) throws InterruptedException {
        List<Journal> journals = new ArrayList<>();
        List<Future<?>> begun = new ArrayList<>();
        for (Plan plan : plans) {
            Journal journal = new Journal("k" + plan.seed(), bed::url);
            journals.add(journal);
            slots.acquire();
            bed.awaitDatabases();
            Kill kill = schedule.next();
            begun.add(threads.submit(() -> run(plan, kill, journal)));
        }
        return threads.submit(() -> {
            for (Future<?> run : begun) {
                run.get();
            }
            // Any process may be down or just restarted, so no plan is guaranteed to commit before its timeout.
            List<Probe.Run> verified = runVerifier.verify(plans, journals, false);
            journals.forEach(bed.eventServer()::end);
            return verified;
        });
    }

    private void run(Plan plan, @Nullable Kill kill, Journal journal) {
        try {
            JavaProcess initiator = bed.initiator();
            bed.eventServer().begin(journal, kill == null ? null : new KillTrigger(kill, ProcessGroup.name(initiator)));
            bed.run(journal, plan.seed(), initiator);
        } finally {
            slots.release();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
