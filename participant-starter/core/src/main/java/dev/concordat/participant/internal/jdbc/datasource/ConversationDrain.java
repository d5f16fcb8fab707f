package dev.concordat.participant.internal.jdbc.datasource;

import java.time.Duration;
import org.springframework.context.SmartLifecycle;

/** The first step of a graceful shutdown: waits for the conversations, whose later calls need the web server. */
public final class ConversationDrain implements SmartLifecycle {

    private final DataSourceRegistry dataSources;
    private final Duration timeout;
    private final Runnable afterDrain;
    private volatile boolean running;

    public ConversationDrain(DataSourceRegistry dataSources, Duration timeout, Runnable afterDrain) {
        this.dataSources = dataSources;
        this.timeout = timeout;
        this.afterDrain = afterDrain;
    }

    @Override
    public void start() {
        running = true;
        dataSources.entries().forEach(entry -> entry.held().resume());
    }

    @Override
    public void stop() {
        running = false;
        dataSources.entries().parallelStream().forEach(entry -> entry.held().drain(timeout));
        afterDrain.run();
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
