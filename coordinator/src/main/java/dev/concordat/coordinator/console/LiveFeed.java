package dev.concordat.coordinator.console;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.OpenTransactionTracker;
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
    private static final int LARGE_BACKLOG = 10_000;

    private static final int FRAMES_PER_LARGE_SCAN = 5;

    private static final int UNDECIDED_SHOWN = 10;

    private final ReplicatedLog log;
    private final OpenTransactionTracker openTransactions;
    private final InstantSource clock;
    private final JsonMapper mapper;
    private final ThroughputCounter throughputCounter = new ThroughputCounter();
    private final Loop loop;

    private FeedFrame latest = FeedFrame.NONE;
    private int viewers;
    private boolean closed;
    private @Nullable InFlightSummary inFlightSummary;

    LiveFeed(
            ReplicatedLog log,
            InstantSource clock,
            JsonMapper mapper,
            AppliedFeed applied,
            OpenTransactionTracker openTransactions) {
        this.openTransactions = openTransactions;
        this.log = log;
        this.clock = clock;
        this.mapper = mapper;
        applied.subscribe(this);
        this.loop = Loop.start(Thread.ofVirtual().name("console-feed"), this::tick);
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Completed completed) {
                throughputCounter.record(completed.transaction());
            }
        }
    }

    private void tick() throws InterruptedException {
        Thread.sleep(PERIOD);
        SecondStats secondStats = throughputCounter.roll(
                clock.instant(), log.applied().table().unfinished().size());
        if (hasViewers()) {
            publish(secondStats);
        }
    }

    private void publish(SecondStats secondStats) {
        LogStatus status = log.status();
        CoordinatorState state = log.applied();
        Instant now = clock.instant();
        InFlightSummary summary = summarize(state, now);
        String statusJson = mapper.writeValueAsString(NodeStatus.of(
                now,
                status,
                summary,
                openTransactions.countUnlogged(),
                state.table().size(),
                secondStats));
        String stuck =
                mapper.writeValueAsString(new StuckEvent(summary.stuck(), openTransactions.list(UNDECIDED_SHOWN)));
        synchronized (this) {
            latest = latest.next(statusJson, stuck);
            notifyAll();
        }
    }

    /**
     * The payload of the {@code stuck} event.
     *
     * @param inquired transactions with prepared branches and no decision
     */
    record StuckEvent(@JsonUnwrapped StuckTransactions stuck, OpenTransactionTracker.UndecidedList inquired) {}

    /** Called by the loop, and for the first viewer. */
    private synchronized InFlightSummary summarize(CoordinatorState state, Instant now) {
        InFlightSummary current = inFlightSummary;
        boolean large = state.table().unfinished().size() > LARGE_BACKLOG;
        if (current == null || !large || latest.number() % FRAMES_PER_LARGE_SCAN == 0) {
            current = InFlightSummary.of(state, now);
            inFlightSummary = current;
        }
        return current;
    }

    private synchronized boolean hasViewers() {
        return viewers > 0;
    }

    /** Admits a viewer unless the limit is reached. After a true result, the caller must call {@link #removeViewer}. */
    boolean tryAddViewer() {
        boolean first;
        synchronized (this) {
            if (closed || viewers >= MAX_VIEWERS) {
                return false;
            }
            first = viewers++ == 0;
        }
        if (first) {
            publish(throughputCounter.last());
        }
        return true;
    }

    synchronized void removeViewer() {
        viewers--;
    }

    /** Returns the statistics of the recent seconds as JSON. */
    String recentStatsJson() {
        return mapper.writeValueAsString(throughputCounter.history());
    }

    /** Waits for a frame after {@code lastFrame} and returns the newest; null when the node stops. */
    synchronized @Nullable FeedFrame awaitFrameAfter(long lastFrame) throws InterruptedException {
        while (!closed && latest.number() <= lastFrame) {
            wait();
        }
        return closed ? null : latest;
    }

    /** Ends the streams before the graceful shutdown, which would otherwise wait for them forever. */
    @EventListener(ContextClosedEvent.class)
    @Override
    public void close() {
        loop.close();
        synchronized (this) {
            closed = true;
            notifyAll();
        }
    }
}
