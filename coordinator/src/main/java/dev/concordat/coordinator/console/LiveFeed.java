package dev.concordat.coordinator.console;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.UndecidedBranches;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Publishes one frame per second to all console viewers. A slow viewer skips frames and does not block the others.
 * Without viewers, only completed transactions are counted. Thread-safe.
 */
@Component
final class LiveFeed implements AppliedListener, AutoCloseable {

    static final int MAX_VIEWERS = 64;

    private static final Duration PERIOD = Duration.ofSeconds(1);

    /**
     * The number of unfinished transactions above which a full scan takes more than a few milliseconds and runs less
     * often.
     */
    private static final int MANY = 10_000;

    private static final int FRAMES_FOR_MANY = 5;

    private static final int UNDECIDED_SHOWN = 10;

    private final ReplicatedLog log;
    private final UndecidedBranches undecided;
    private final InstantSource clock;
    private final JsonMapper mapper;
    private final Tally tally = new Tally();
    private final Loop loop;

    private Frame latest = Frame.NONE;
    private int viewers;
    private boolean closed;
    private @Nullable Backlog backlog;

    LiveFeed(
            ReplicatedLog log,
            InstantSource clock,
            JsonMapper mapper,
            AppliedFeed applied,
            UndecidedBranches undecided) {
        this.undecided = undecided;
        this.log = log;
        this.clock = clock;
        this.mapper = mapper;
        applied.subscribe(this);
        this.loop = Loop.start(Thread.ofVirtual().name("console-feed"), this::tick);
    }

    @Override
    public void applied(List<Effect> effects, CoordinatorState after) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                tally.count(completed.transaction());
            }
        }
    }

    @Override
    public void leading(CoordinatorState state) {}

    @Override
    public void notLeading() {}

    private void tick() throws InterruptedException {
        Thread.sleep(PERIOD);
        Second second =
                tally.roll(clock.instant(), log.applied().table().unfinished().size());
        if (isWatched()) {
            publish(second);
        }
    }

    private void publish(Second second) {
        LogStatus status = log.status();
        CoordinatorState state = log.applied();
        Instant now = clock.instant();
        Backlog seen = look(state, now);
        String pulse = mapper.writeValueAsString(
                Pulse.of(now, status, seen, state.table().size(), second));
        String stuck = mapper.writeValueAsString(new StuckEvent(seen.stuck(), undecided.list(UNDECIDED_SHOWN)));
        synchronized (this) {
            latest = latest.next(pulse, stuck);
            notifyAll();
        }
    }

    /**
     * The payload of the {@code stuck} event.
     *
     * @param inquired transactions with prepared branches and no decision
     */
    record StuckEvent(@JsonUnwrapped Stuck stuck, UndecidedBranches.UndecidedList inquired) {}

    /** Called by the loop, and for the first viewer. */
    private synchronized Backlog look(CoordinatorState state, Instant now) {
        Backlog before = backlog;
        boolean many = state.table().unfinished().size() > MANY;
        if (before == null || !many || latest.number() % FRAMES_FOR_MANY == 0) {
            before = Backlog.of(state, now);
            backlog = before;
        }
        return before;
    }

    private synchronized boolean isWatched() {
        return viewers > 0;
    }

    /** Admits a viewer unless the limit is reached. After a true result, the caller must call {@link #leave}. */
    boolean enter() {
        boolean first;
        synchronized (this) {
            if (closed || viewers >= MAX_VIEWERS) {
                return false;
            }
            first = viewers++ == 0;
        }
        if (first) {
            publish(tally.last());
        }
        return true;
    }

    synchronized void leave() {
        viewers--;
    }

    /** Returns the statistics of the recent seconds as JSON. */
    String past() {
        return mapper.writeValueAsString(tally.past());
    }

    /** Waits for a frame after {@code seen} and returns the newest; null when the node stops. */
    synchronized @Nullable Frame after(long seen) throws InterruptedException {
        while (!closed && latest.number() <= seen) {
            wait();
        }
        return closed ? null : latest;
    }

    /** Ends the streams before the graceful shutdown, which would otherwise wait for them forever. */
    @EventListener(ContextClosedEvent.class)
    void stop() {
        close();
    }

    @Override
    public void close() {
        loop.close();
        synchronized (this) {
            closed = true;
            notifyAll();
        }
    }
}
