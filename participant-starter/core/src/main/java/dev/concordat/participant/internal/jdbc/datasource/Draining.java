package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.HeldTransactions;
import java.time.Duration;
import org.springframework.context.SmartLifecycle;

/** The first step of a graceful shutdown: waits for the conversations, whose later calls need the web server. */
public final class Draining implements SmartLifecycle {

    private final DataSourceRegistry arrivals;
    private final Duration longest;
    private final Runnable afterwards;
    private volatile boolean running;

    public Draining(DataSourceRegistry arrivals, Duration longest, Runnable afterwards) {
        this.arrivals = arrivals;
        this.longest = longest;
        this.afterwards = afterwards;
    }

    @Override
    public void start() {
        running = true;
        arrivals.members().forEach(member -> held(member).resume());
    }

    @Override
    public void stop() {
        running = false;
        arrivals.members().parallelStream().forEach(member -> held(member).drain(longest));
        afterwards.run();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    private static HeldTransactions held(Member member) {
        return member.database().resource().held();
    }
}
