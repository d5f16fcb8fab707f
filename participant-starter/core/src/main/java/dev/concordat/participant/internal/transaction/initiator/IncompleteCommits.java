package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports transactions that returned to their caller before every participant had confirmed the commit. The caller's next read
 * may miss such a commit. Logs at most one warning per participant in 10 minutes, with the number of such commits
 * since the previous one. Thread-safe.
 */
public final class IncompleteCommits {

    private static final Logger LOG = LoggerFactory.getLogger(IncompleteCommits.class);
    private static final Duration INTERVAL = Duration.ofMinutes(10);

    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private final WarnOnce warned;
    private final Map<String, Integer> unreported = new ConcurrentHashMap<>();

    public IncompleteCommits(LongSupplier nanoTime) {
        this.warned = new WarnOnce(INTERVAL, nanoTime);
    }

    /** Adds a listener, which receives the name of each late participant of each such transaction. */
    public void addListener(Consumer<String> listener) {
        listeners.add(listener);
    }

    /**
     * Reports the participants that have not confirmed a commit.
     *
     * @param waited the configured wait; zero means that the application chose not to wait, which needs no warning
     */
    void report(TransactionId transaction, Collection<String> participants, Duration waited) {
        for (String participant : participants) {
            if (!waited.isZero()) {
                warn(participant, transaction, waited);
            }
        }
        listeners.forEach(participants::forEach);
    }

    private void warn(String participant, TransactionId transaction, Duration waited) {
        unreported.merge(participant, 1, Integer::sum);
        if (warned.tryAcquire(participant)) {
            LOG.warn(
                    "A global transaction is committed, but its method returned before a participant confirmed the commit."
                            + " Either its writes are not visible yet, or the confirm handler of its @TccBranch has not succeeded. The"
                            + " commit is retried, and the outbox does not wait for it. Check the participant's health and log, or"
                            + " raise concordat.await-completion if it is only slow, participant={}, transaction={}, waited={}, sinceLastWarning={}",
                    participant,
                    transaction,
                    waited,
                    unreported.remove(participant));
        }
    }
}
