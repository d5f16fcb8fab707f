package dev.concordat.outbox.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Publishes a batch to a broker that acknowledges asynchronously. Each lane has at most one message in flight, so no
 * rejection can reorder it. Not thread-safe.
 */
public final class OrderedSends {

    /** How long the other lanes wait for a slow one. */
    private static final long OVERDUE_MILLIS = 500;

    private static final Duration ACKNOWLEDGEMENT_TIMEOUT = Duration.ofMinutes(2);

    /** A batch up to this size also keeps the order between lanes, as direct sends do. That takes more round trips. */
    private static final int SMALL_BATCH = 100;

    private static final int MAX_RESENDS = 20;

    private final Sender sender;
    private final Receipts receipts;
    private final Map<Long, InFlight> inFlight = new LinkedHashMap<>();
    private final IdentityHashMap<Message, Integer> resends = new IdentityHashMap<>();

    /** The connection to a broker, for one batch. */
    public interface Sender {

        /** Sends a message, which may be the only one in flight. The result completes when the broker has taken it. */
        CompletableFuture<?> send(Message message, boolean alone);

        /** Whether a rejection of this message could fail others that are in flight with it. */
        boolean isSentAlone(Message message);

        /** Whether another message may have caused this failure, so that it is worth sending again immediately. */
        boolean isCollateral(Throwable failure);

        /** Whether the application still uses this connection. */
        boolean isCurrent();
    }

    private record InFlight(Message message, CompletableFuture<?> result) {}

    /** Creates the sends of one batch. */
    public OrderedSends(Sender sender, Receipts receipts) {
        this.sender = sender;
        this.receipts = receipts;
    }

    /** Publishes the messages. If a lane is slow, the unsent ones get no result and are left to the next batch. */
    public void publish(List<Message> messages) throws InterruptedException {
        List<Message> unsent = messages;
        while (!unsent.isEmpty() && sender.isCurrent()) {
            List<Message> deferred = send(unsent, messages.size() <= SMALL_BATCH);
            unsent = awaitResults();
            if (!inFlight.isEmpty()) {
                awaitOverdue();
                return;
            }
            unsent.addAll(deferred);
        }
    }

    /** Sends the messages that may be in flight together, and returns the others. */
    private List<Message> send(List<Message> messages, boolean inSequence) {
        List<Message> deferred = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            Message message = messages.get(i);
            boolean laneIsBusy = inFlight.containsKey(message.lane());
            if (laneIsBusy && !inSequence) {
                deferred.add(message);
            } else if (!receipts.isBlocked(message)) {
                boolean alone = laneIsBusy || sender.isSentAlone(message);
                boolean mustWait = alone && !inFlight.isEmpty();
                if (!mustWait) {
                    inFlight.put(message.lane(), new InFlight(message, sendOne(message, alone)));
                }
                if (alone) {
                    deferred.addAll(messages.subList(mustWait ? i : i + 1, messages.size()));
                    break;
                }
            }
        }
        return deferred;
    }

    private CompletableFuture<?> sendOne(Message message, boolean alone) {
        try {
            return sender.send(message, alone);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Records the results that arrive in time, and returns the messages to send again. */
    private List<Message> awaitResults() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(OVERDUE_MILLIS);
        List<Message> toResend = new ArrayList<>();
        for (InFlight sent : List.copyOf(inFlight.values())) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            try {
                sent.result().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                receipts.markAcknowledged(sent.message());
            } catch (ExecutionException e) {
                if (sender.isCollateral(Objects.requireNonNullElse(e.getCause(), e))
                        && resends.merge(sent.message(), 1, Integer::sum) <= MAX_RESENDS) {
                    toResend.add(sent.message());
                } else {
                    receipts.markFailed(sent.message(), Receipts.describe(e));
                }
            } catch (TimeoutException stillInFlight) {
                continue;
            }
            inFlight.remove(sent.message().lane());
        }
        return toResend;
    }

    private void awaitOverdue() throws InterruptedException {
        long deadline = System.nanoTime() + ACKNOWLEDGEMENT_TIMEOUT.toNanos();
        while (!inFlight.isEmpty() && sender.isCurrent() && System.nanoTime() - deadline < 0) {
            receipts.markOverdue(inFlight.keySet());
            var unused = awaitResults();
        }
        inFlight.values().forEach(sent -> receipts.markFailed(sent.message(), "The broker did not acknowledge it"));
    }
}
