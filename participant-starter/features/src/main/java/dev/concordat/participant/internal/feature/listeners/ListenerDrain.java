package dev.concordat.participant.internal.feature.listeners;

import org.springframework.context.SmartLifecycle;

/** Runs the listeners of the last requests at a shutdown, while the beans that they use are still running. */
public final class ListenerDrain implements SmartLifecycle {

    /** Stops after the web server, and before executors and the connections to brokers and caches. */
    private static final int PHASE = DEFAULT_PHASE - 3_072;

    private final AwaitedOutcomes outcomes;
    private volatile boolean running;

    public ListenerDrain(AwaitedOutcomes outcomes) {
        this.outcomes = outcomes;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        outcomes.drain();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
