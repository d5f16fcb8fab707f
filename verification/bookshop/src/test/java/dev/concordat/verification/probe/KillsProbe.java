package dev.concordat.verification.probe;

import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs plans in separate processes and kills some of them. Finished runs are verified while others continue. */
final class KillsProbe implements AutoCloseable {

    /** The number of plans that run concurrently. */
    static final int AT_ONCE = Integer.getInteger("probe.at-once", 4);

    private final KillsBed bed;
    private final Judging judging;
    private final AtomicLong runs = new AtomicLong();
    private final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    private final ExecutorService judges = Executors.newVirtualThreadPerTaskExecutor();

    KillsProbe(KillsBed bed) {
        this.bed = bed;
        this.judging = new Judging(bed, bed::gone, Duration.ofSeconds(30));
    }

    /**
     * The results of one batch of plans.
     *
     * @param runs the verified runs
     * @param deaths the kills that happened
     * @param spared the number of plans whose planned kill was never reached
     */
    record Outcome(List<Probe.Run> runs, List<Death> deaths, int spared) {}

    /**
     * Runs the plans, with a kill in each of the {@code deadly} ones. The future completes when all runs have settled
     * and are verified.
     */
    Future<Outcome> run(List<Plan> plans, List<Plan> deadly) {
        List<Journal> journals = new ArrayList<>();
        List<Future<?>> begun = new ArrayList<>();
        for (Plan plan : plans) {
            Journal journal = new Journal("k" + runs.incrementAndGet(), bed::url);
            journals.add(journal);
            begun.add(threads.submit(() -> begin(plan, deadly.contains(plan) ? Death.in(plan) : null, journal)));
        }
        begun.forEach(KillsProbe::ended);
        return judges.submit(() -> {
            // Any process may be down or just restarted, so no plan is guaranteed to commit before its timeout.
            List<Probe.Run> judged = judging.judge(plans, journals, false);
            List<Death> deaths = journals.stream()
                    .flatMap(journal -> Optional.ofNullable(bed.desk().end(journal)).stream())
                    .toList();
            return new Outcome(judged, deaths, deadly.size() - deaths.size());
        });
    }

    private void begin(Plan plan, @Nullable Death death, Journal journal) {
        JavaProcess initiator = bed.initiator();
        bed.desk().begin(journal, death == null ? null : new Doom(death, Fleet.name(initiator)));
        bed.run(journal, plan.seed(), initiator);
    }

    private static void ended(Future<?> one) {
        try {
            one.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the probe itself failed", e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        judges.shutdownNow();
    }
}
