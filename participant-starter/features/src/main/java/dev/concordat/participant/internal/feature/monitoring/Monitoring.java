package dev.concordat.participant.internal.feature.monitoring;

import dev.concordat.participant.internal.recovery.BackgroundWork;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/** Runs this package's periodic tasks, on threads of their own so that they do not delay recovery. */
public final class Monitoring implements SmartLifecycle {

    private final OpenTransactionReporter reporter;
    private final SiblingCheck siblings;
    private final HeartbeatSender heartbeats;
    private final Duration leaseInterval;
    private @Nullable BackgroundWork work;

    public Monitoring(
            OpenTransactionReporter reporter,
            SiblingCheck siblings,
            HeartbeatSender heartbeats,
            Duration leaseInterval) {
        this.reporter = reporter;
        this.siblings = siblings;
        this.heartbeats = heartbeats;
        this.leaseInterval = leaseInterval;
    }

    @Override
    public synchronized void start() {
        heartbeats.start();
        if (work == null) {
            work = new BackgroundWork(2);
            work.repeat("report open transactions", Duration.ofSeconds(1), reporter::run);
            work.repeat("check the other instances", leaseInterval, siblings::run);
        }
    }

    @Override
    public synchronized void stop() {
        if (work != null) {
            work.close();
            work = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return work != null;
    }
}
