package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.transaction.context.OpenScopes;
import dev.concordat.participant.internal.transaction.incoming.CallerConnections;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/** The first step of a graceful shutdown: waits for the conversations, whose later calls need the web server. */
public final class ConversationDrain implements SmartLifecycle {

    private static final long CHECK_MILLIS = 20;

    private final DataSourceRegistry dataSources;
    private final CallerConnections connections;
    private final Duration timeout;
    private final @Nullable Duration requestTimeout;
    private final BooleanSupplier closing;
    private final Consumer<Duration> afterDrain;
    private volatile @Nullable Long drainStart;
    private volatile boolean running;

    /**
     * Creates a drain that waits up to {@code timeout}.
     *
     * @param requestTimeout if not null, the drain waits this long instead, and also for calls that have no conversation yet
     * @param closing whether the application context is closing, and not only paused
     * @param afterDrain receives what remains of the limit
     */
    public ConversationDrain(
            DataSourceRegistry dataSources,
            CallerConnections connections,
            Duration timeout,
            @Nullable Duration requestTimeout,
            BooleanSupplier closing,
            Consumer<Duration> afterDrain) {
        this.dataSources = dataSources;
        this.connections = connections;
        this.timeout = timeout;
        this.requestTimeout = requestTimeout;
        this.closing = closing;
        this.afterDrain = afterDrain;
    }

    @Override
    public void start() {
        running = true;
        drainStart = null;
        databases().forEach(HeldTransactions::resume);
        connections.resume();
    }

    /** Waits up to the timeout, for a server that stops before the lifecycle beans and limits its own shutdown. */
    public void beforeServerStops() {
        if (requestTimeout == null) {
            stop();
        } else {
            begin();
            awaitWhile(() -> hasConversation() && elapsed().compareTo(timeout) < 0);
        }
    }

    @Override
    public void stop() {
        running = false;
        begin();
        awaitWhile(() -> hasRunningCall() || connections.awaitsIdleConnection() || hasConversation());
        connections.stopServing();
        // A call may have arrived since the last check.
        awaitWhile(() -> hasRunningCall() || hasConversation());
        databases().forEach(held -> held.drain(remaining()));
        afterDrain.accept(remaining());
    }

    private synchronized void begin() {
        if (drainStart == null) {
            drainStart = System.nanoTime();
            // First, so that no call is rejected that it would serve.
            connections.beginShutdown(limit(), requestTimeout != null && closing.getAsBoolean());
            databases().forEach(held -> held.admission().beginDrain());
        }
    }

    private boolean hasRunningCall() {
        return requestTimeout != null && (connections.hasRunningCall() || OpenScopes.hasAwaitedCall(elapsed()));
    }

    private boolean hasConversation() {
        return databases().anyMatch(held -> !held.admission().isDrained());
    }

    private void awaitWhile(BooleanSupplier busy) {
        try {
            while (!remaining().isZero() && busy.getAsBoolean()) {
                Thread.sleep(CHECK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration limit() {
        return Objects.requireNonNullElse(requestTimeout, timeout);
    }

    private Duration elapsed() {
        Long start = drainStart;
        return start == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - start);
    }

    private Duration remaining() {
        Duration remaining = limit().minus(elapsed());
        return remaining.isNegative() ? Duration.ZERO : remaining;
    }

    private Stream<HeldTransactions> databases() {
        return dataSources.entries().stream().map(DatabaseEntry::held);
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
