package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.protocol.DeadlockView;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.WaitsRequest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends reports of lock waits on threads of its own, so that slow coordinators never delay a lock timeout. Thread-safe. */
public final class CoordinatorWaitReporter implements WaitReporter {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorWaitReporter.class);

    /** The pause after a rejection, as by coordinators without deadlock detection. */
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private final Supplier<LockClient> client;
    private final ParticipantName participant;

    /** At most one thread for each channel, which ends when it is idle. */
    private final Executor threads = DaemonThreads.unbounded(DaemonThreads.named("concordat-wait-reports"));

    /** Creates a reporter; {@code client} belongs to the default cluster, which has the one graph of all clusters. */
    public CoordinatorWaitReporter(Supplier<LockClient> client, ParticipantName participant) {
        this.client = client;
        this.participant = participant;
    }

    @Override
    public Channel open() {
        return new Reports();
    }

    private final class Reports implements Channel {

        private final String instance = UUID.randomUUID().toString();
        private volatile String receipt = WaitsRequest.NO_RECEIPT;
        private volatile boolean inFlight;
        private volatile long pausedUntil = System.nanoTime();

        @Override
        public boolean isReady() {
            return !inFlight && System.nanoTime() - pausedUntil >= 0;
        }

        @Override
        public void send(
                List<WaitsRequest.Wait> waits, List<WaitsRequest.Hold> holds, Consumer<DeadlockView> onVictim) {
            WaitsRequest report =
                    new WaitsRequest(participant.value(), instance, limited(waits), limited(holds), receipt);
            inFlight = true;
            threads.execute(() -> {
                try {
                    client.get()
                            .report(report)
                            .ifPresentOrElse(
                                    response -> {
                                        receipt = response.receipt();
                                        response.deadlocks().forEach(onVictim);
                                    },
                                    this::pause);
                } catch (RuntimeException e) {
                    LOG.warn("Could not report lock waits, so a deadlock lasts until the lock timeout", e);
                    pause();
                } finally {
                    inFlight = false;
                }
            });
        }

        private void pause() {
            pausedUntil = System.nanoTime() + PAUSE.toNanos();
        }

        private static <T> List<T> limited(List<T> items) {
            return items.subList(0, Math.min(items.size(), WaitsRequest.MAX_ITEMS));
        }
    }
}
