package dev.concordat.verification.probe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Runs plans, waits until they have settled, and verifies them with the {@link Oracle}. */
final class Probe {

    private static final int CONCURRENCY = 4;

    /** How long a branch may stay prepared or open after the last plan of a batch. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

    private final ProbeTestBed bed;
    private final SequentialIncrements increments;
    private final AtomicLong runs = new AtomicLong();

    Probe(ProbeTestBed bed) {
        this.bed = bed;
        this.increments = new SequentialIncrements(bed);
    }

    /**
     * A plan that was run and verified.
     *
     * @param plan the plan
     * @param history the recorded events
     * @param events the failures during the run
     * @param violations the violations that the oracle found
     */
    record Run(Plan plan, History history, List<String> events, List<String> violations) {

        /** Whether the initiator observed a commit. */
        boolean returned() {
            return history.scopes()
                            .getOrDefault(0, new History.GlobalScope("", History.View.FAILED))
                            .view()
                    == History.View.RETURNED;
        }

        /** Returns a diagnostic report with the plan, its failures and its violations. */
        String describe() {
            return plan.printed() + "\n  what failed:\n    " + String.join("\n    ", events) + "\n  violations:\n    "
                    + String.join("\n    ", violations);
        }
    }

    /** Runs the plans, several at a time and alongside sequential increments, and verifies each. */
    List<Run> run(List<Plan> plans) {
        return run(plans, () -> {}, true);
    }

    /** Like {@link #run(List)}, but restarts the stock service with SIGTERM when half of the plans have begun. */
    List<Run> runWithRestart(List<Plan> plans) {
        return run(plans, bed::restartStock, false);
    }

    /**
     * Like {@link #run(List)}, with an event when half of the plans have begun.
     *
     * @param faultFree whether plans without faults must commit in spite of the event
     */
    List<Run> run(List<Plan> plans, Runnable event, boolean faultFree) {
        List<Journal> journals = new ArrayList<>();
        List<Runnable> tasks = new ArrayList<>();
        for (Plan plan : plans) {
            Journal journal = bed.begin("r" + runs.incrementAndGet());
            journals.add(journal);
            tasks.add(() -> bed.run(plan, journal));
        }
        tasks.add(plans.size() / 2, event);
        tasks.add(plans.size() / 3, () -> increments.run(faultFree));
        runAll(tasks);
        List<Run> verified =
                new RunVerifier(bed, bed::deadProcesses, SETTLE_TIMEOUT).verify(plans, journals, faultFree);
        journals.forEach(bed::end);
        increments.verify();
        return verified;
    }

    private static void runAll(List<Runnable> tasks) {
        try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENCY)) {
            List<Future<?>> all = tasks.stream().<Future<?>>map(threads::submit).toList();
            for (Future<?> one : all) {
                one.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the probe itself failed", e);
        }
    }
}
