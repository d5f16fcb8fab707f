package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.store.RelayQueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Messages to one destination. A worker thread calls {@link #publish}, and the relay's thread everything else. */
final class Batch {

    private static final Duration STALLED_AFTER = Duration.ofSeconds(5);
    private static final String NO_RESPONSE =
            "The broker has not acknowledged it yet. The destination may be full or unavailable";

    private final List<Message> messages;
    private final IdentityHashMap<Message, RelayQueue.Entry> unsettled = new IdentityHashMap<>();
    private final Receipts receipts = new Receipts();
    private final long bytes;
    private long progressAt = System.nanoTime();
    private Set<Long> overdue = Set.of();
    private volatile boolean done;
    private volatile boolean reachedBroker;

    Batch(List<RelayQueue.Entry> entries) {
        messages = entries.stream().map(RelayQueue.Entry::message).toList();
        entries.forEach(entry -> unsettled.put(entry.message(), entry));
        bytes = messages.stream().mapToLong(Message::size).sum();
    }

    void publish(Channel channel, RelayHook hook) {
        try {
            hook.publish(channel, messages, receipts);
            reachedBroker = true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception | LinkageError e) {
            // One message shows the operator why the broker is unreachable.
            Set<Message> published = Set.copyOf(receipts.published());
            messages.stream()
                    .filter(message -> !published.contains(message))
                    .findFirst()
                    .ifPresent(message -> receipts.markFailed(message, Receipts.describe(e)));
        } finally {
            done = true;
        }
    }

    /** Stores the results of a batch that has ended or is slow, and returns whether it has ended. */
    boolean settle(RelayQueue queue, RelayEvents events) {
        // Both are read before the results, so that no lane is released with a result that has not been stored.
        boolean ended = done;
        Set<Long> lanes = receipts.overdue();
        boolean slow = System.nanoTime() - progressAt > STALLED_AFTER.toNanos();
        if (ended || slow || !lanes.equals(overdue)) {
            int before = unsettled.size();
            storeResults(queue, events);
            overdue = lanes;
            progressAt = System.nanoTime();
            if (!ended && slow && unsettled.size() == before) {
                reportStall(queue, events);
            }
        }
        return ended;
    }

    /** Stores the results so far. */
    void storeResults(RelayQueue queue, RelayEvents events) {
        // Failures come first: a message must not be scheduled for a retry while its predecessors are stored.
        Map<RelayQueue.Entry, String> errors = new HashMap<>();
        receipts.failures().stream()
                .filter(failure -> unsettled.containsKey(failure.message()))
                .forEach(failure -> errors.put(entry(failure.message()), failure.error()));
        List<RelayQueue.Entry> published = receipts.published().stream()
                .filter(unsettled::containsKey)
                .map(this::entry)
                .toList();
        queue.settle(published, errors);
        published.forEach(entry -> unsettled.remove(entry.message()));
        events.onPublished(published.size());
        errors.forEach((entry, error) -> {
            unsettled.remove(entry.message());
            events.onPublishFailure(entry.message(), error);
        });
    }

    private void reportStall(RelayQueue queue, RelayEvents events) {
        messages.stream()
                .filter(message -> unsettled.containsKey(message) && !receipts.isBlocked(message))
                .filter(message -> overdue.isEmpty() || overdue.contains(message.lane()))
                .findFirst()
                .ifPresent(message -> {
                    queue.report(entry(message), NO_RESPONSE);
                    events.onPublishFailure(message, NO_RESPONSE);
                });
    }

    private RelayQueue.Entry entry(Message message) {
        return Objects.requireNonNull(unsettled.get(message));
    }

    String destination() {
        return messages.get(0).destination();
    }

    long bytes() {
        return bytes;
    }

    /** Returns the lanes that the batch still occupies; empty if it occupies its whole destination. */
    Set<Long> overdue() {
        return overdue;
    }

    boolean hasReachedBroker() {
        return reachedBroker;
    }

    boolean hasFailures() {
        return !receipts.failures().isEmpty();
    }

    boolean hasPublished() {
        return !receipts.published().isEmpty();
    }
}
