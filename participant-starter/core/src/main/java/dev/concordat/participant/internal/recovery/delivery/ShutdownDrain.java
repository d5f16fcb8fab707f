package dev.concordat.participant.internal.recovery.delivery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.ParticipantBacklog;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delays a graceful shutdown until the prepared branches are finished or left to other instances, within a limit. */
final class ShutdownDrain {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDrain.class);
    private static final long FIRST_PAUSE_MILLIS = 20;
    private static final long MAX_PAUSE_MILLIS = 250;

    private final Supplier<List<BranchKey>> inDoubt;
    private final Supplier<Optional<ParticipantBacklog>> backlog;
    private final List<String> ownNames;

    /**
     * Creates a drain.
     *
     * @param inDoubt lists the prepared branches
     */
    ShutdownDrain(
            Supplier<List<BranchKey>> inDoubt, Supplier<Optional<ParticipantBacklog>> backlog, List<String> ownNames) {
        this.inDoubt = inDoubt;
        this.backlog = backlog;
        this.ownNames = ownNames;
    }

    /** Returns false if it gave up. */
    boolean run(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        // Other instances go on preparing in the same database; their later branches are not waited for.
        Set<BranchKey> waiting = prepared();
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            Optional<ParticipantBacklog> reported = backlog.get();
            if (waiting.isEmpty() && reported.filter(this::needsThisInstance).isEmpty()) {
                return true;
            }
            // Also waits if no coordinator responds, because an order may come as soon as an election is over.
            if (System.nanoTime() - deadline > 0) {
                break;
            }
            Thread.sleep(pause);
            waiting.retainAll(prepared());
        }
        if (!waiting.isEmpty()) {
            LOG.warn(
                    "Shutting down with prepared branches whose outcome is not known yet. They keep their locks until another instance, or the next start, finishes them; concordat.participant.drain sets the wait, count={}, first={}",
                    waiting.size(),
                    waiting.iterator().next());
        }
        return false;
    }

    /** A branch that is committed here stays open at the coordinators until some instance confirms its order. */
    private boolean needsThisInstance(ParticipantBacklog reported) {
        return reported.branches() > 0 && ownNames.containsAll(reported.instances());
    }

    private Set<BranchKey> prepared() {
        return new LinkedHashSet<>(inDoubt.get());
    }
}
