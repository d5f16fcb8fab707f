package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.IndeterminateException;
import dev.concordat.coordinator.runtime.InsufficientSpaceException;
import dev.concordat.coordinator.runtime.OverloadedException;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.DocumentTable;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Starts the work of due trees while this node is the leader, with at most one thread for each tree. */
final class LraScheduler implements AppliedListener, AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(LraScheduler.class);
    private static final int MAX_CONCURRENT = 256;
    private static final long TICK_MILLIS = 50;
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);

    private final Consumer<String> work;
    private final InstantSource clock;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile DocumentTable documents = DocumentTable.EMPTY;
    private volatile boolean leader;
    private volatile boolean closed;

    LraScheduler(Consumer<String> work, InstantSource clock) {
        this.work = work;
        this.clock = clock;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An entry that writes no document keeps the same table.
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        if (after.documents() != documents) {
            documents = after.documents();
            wakeUps.release();
        }
    }

    @Override
    public void onLeaderReady(CoordinatorState state) {
        documents = state.documents();
        leader = true;
        wakeUps.release();
    }

    @Override
    public void onNotLeader() {
        leader = false;
    }

    /** Waits for a change or the next tick, and starts the work that is due. */
    void startDueWork() throws InterruptedException {
        boolean idle = !leader || documents.byKey().isEmpty();
        if (idle) {
            wakeUps.acquire();
        } else if (wakeUps.tryAcquire(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
            wakeUps.drainPermits();
        }
        if (!leader) {
            return;
        }
        for (String id : documents.dueAt(new LogTime(clock.millis()), MAX_CONCURRENT)) {
            if (running.size() < MAX_CONCURRENT && running.add(id)) {
                Thread.ofVirtual().name("lra").start(() -> run(id));
            }
        }
    }

    private void run(String id) {
        try {
            work.accept(id);
        } catch (UnavailableException
                | IndeterminateException
                | OverloadedException
                | InsufficientSpaceException
                | LraException e) {
            pauseAfter(e, id, Level.DEBUG);
        } catch (RuntimeException e) {
            pauseAfter(e, id, closed ? Level.DEBUG : Level.ERROR);
        } finally {
            running.remove(id);
            wakeUps.release();
        }
    }

    private static void pauseAfter(RuntimeException failure, String id, Level level) {
        LOGGER.atLevel(level).setCause(failure).addKeyValue("lra", id).log("Could not process an LRA; retrying");
        LockSupport.parkNanos(FAILURE_PAUSE.toNanos());
    }

    @Override
    public void close() {
        closed = true;
    }
}
