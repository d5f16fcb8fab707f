package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.protocol.PollRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records which instances poll this leader, and whether they consent to cuts. Times are monotonic milliseconds. Thread-safe. */
final class Consents {

    private static final long MAX_AGE_MILLIS = PollRequest.MAX_TIMEOUT.toMillis() + Channel.PICKUP_MILLIS;

    private final Map<String, LastPoll> polls = new ConcurrentHashMap<>();
    private volatile long nextPruneAt = Long.MIN_VALUE;

    private record LastPoll(boolean consents, long expiresAt) {}

    void recordPoll(String address, boolean consents, long now) {
        polls.put(address, new LastPoll(consents, now + MAX_AGE_MILLIS));
        if (now >= nextPruneAt) {
            nextPruneAt = now + MAX_AGE_MILLIS;
            polls.values().removeIf(poll -> poll.expiresAt() <= now);
        }
    }

    /** Expects another poll soon, so that a dead instance pauses writers for one cut only. */
    void recordOrder(String address, long now) {
        polls.computeIfPresent(
                address,
                (key, poll) ->
                        new LastPoll(poll.consents(), Math.min(poll.expiresAt(), now + Channel.RECONNECT_MILLIS)));
    }

    CutOrders.Consent of(String address, long now) {
        LastPoll poll = polls.get(address);
        if (poll == null || poll.expiresAt() <= now) {
            return CutOrders.Consent.NOT_POLLING;
        }
        return poll.consents() ? CutOrders.Consent.GIVEN : CutOrders.Consent.WITHHELD;
    }
}
