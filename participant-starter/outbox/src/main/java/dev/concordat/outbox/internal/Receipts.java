package dev.concordat.outbox.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.core.NestedExceptionUtils;

/** The results of publishing one batch. A message without a result stays in the outbox. Thread-safe. */
public final class Receipts {

    private final List<Message> published = new ArrayList<>();
    private final Map<Long, Failure> failures = new LinkedHashMap<>();
    private volatile Set<Long> overdue = Set.of();

    /** The first message of a lane that could not be published. */
    public record Failure(Message message, String error) {}

    /** Records the broker's acknowledgement. After a failure in its lane the message is kept, to be repeated in order. */
    public synchronized void markAcknowledged(Message message) {
        if (!isBlocked(message)) {
            published.add(message);
        }
    }

    /** Records a failure, which blocks the rest of the lane. */
    public synchronized void markFailed(Message message, String error) {
        failures.putIfAbsent(message.lane(), new Failure(message, error));
    }

    /** Whether a message of the same lane has failed. */
    public synchronized boolean isBlocked(Message message) {
        return failures.containsKey(message.lane());
    }

    /** Returns the messages that the broker has acknowledged. */
    public synchronized List<Message> published() {
        return List.copyOf(published);
    }

    /** Returns one failure per blocked lane. */
    public synchronized Collection<Failure> failures() {
        return List.copyOf(failures.values());
    }

    /** Promises to send nothing more of this batch, and names the lanes whose results are still to come. */
    void markOverdue(Set<Long> lanes) {
        overdue = Set.copyOf(lanes);
    }

    /** Returns the lanes that the batch still waits for after it has stopped sending; empty until then. */
    public Set<Long> overdue() {
        return overdue;
    }

    /** Describes a failure by its root cause. */
    public static String describe(Throwable failure) {
        return NestedExceptionUtils.getMostSpecificCause(failure).toString();
    }
}
