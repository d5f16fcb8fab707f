package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.transaction.context.OpenScopes;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/** The first step of a graceful shutdown: waits for the conversations, whose later calls need the web server. */
public final class ConversationDrain implements SmartLifecycle {

    private static final long CHECK_MILLIS = 20;

    private final DataSourceRegistry dataSources;
    private final Duration timeout;
    private final @Nullable Duration requestTimeout;
    private final Runnable afterDrain;
    private volatile boolean running;

    /**
     * Creates a drain that waits up to {@code timeout}.
     *
     * @param requestTimeout if not null, the drain waits this long instead, and also for calls that have no conversation yet
     */
    public ConversationDrain(
            DataSourceRegistry dataSources, Duration timeout, @Nullable Duration requestTimeout, Runnable afterDrain) {
        this.dataSources = dataSources;
        this.timeout = timeout;
        this.requestTimeout = requestTimeout;
        this.afterDrain = afterDrain;
    }

    @Override
    public void start() {
        running = true;
        dataSources.entries().forEach(entry -> entry.held().resume());
    }

    /** Waits up to the timeout, for a server that stops before the lifecycle beans and limits its own shutdown. */
    public void beforeServerStops() {
        if (requestTimeout == null) {
            stop();
        } else {
            forEachDatabase(held -> held.admission().awaitDrained(timeout));
        }
    }

    @Override
    public void stop() {
        running = false;
        Duration limit = requestTimeout == null ? timeout : awaitRunningCalls(requestTimeout);
        forEachDatabase(held -> held.drain(limit));
        afterDrain.run();
    }

    /** Rejects new calls, waits for those that are running, and returns what remains of the limit. */
    private Duration awaitRunningCalls(Duration limit) {
        long start = System.nanoTime();
        dataSources.entries().forEach(entry -> entry.held().admission().awaitDrained(Duration.ZERO));
        Duration elapsed = Duration.ZERO;
        try {
            while (elapsed.compareTo(limit) < 0 && OpenScopes.hasCallOlderThan(elapsed)) {
                Thread.sleep(CHECK_MILLIS);
                elapsed = Duration.ofNanos(System.nanoTime() - start);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Duration.ZERO;
        }
        return limit.minus(elapsed);
    }

    private void forEachDatabase(Consumer<HeldTransactions> wait) {
        dataSources.entries().parallelStream().map(DatabaseEntry::held).forEach(wait);
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
