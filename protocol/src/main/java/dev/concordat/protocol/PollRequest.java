package dev.concordat.protocol;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: an instance reports the results of its last order and waits for the next one.
 *
 * <p>Requests in one slot are sequential. A request therefore replaces an earlier one of its slot, and an order that was sent to the
 * slot and is not reported here was lost and is delivered again.
 *
 * @param channel as named in the instance's lease
 * @param slot from 0 to below {@link #SLOTS}; an instance works on as many orders concurrently as it uses slots
 * @param timeout how long to wait for an order, at most {@link #MAX_TIMEOUT}; null to report without taking an order
 * @param order id of the order that {@code results} belong to
 * @param idle true if the instance has no order in any slot, so that all orders without results were lost
 */
public record PollRequest(
        String participant,
        String channel,
        int slot,
        @Nullable Duration timeout,
        @Nullable String order,
        @Nullable List<BranchResult> results,
        @Nullable Boolean idle) {

    /** Creates a poll that does not report the state of other slots. */
    public PollRequest(
            String participant,
            String channel,
            int slot,
            @Nullable Duration timeout,
            @Nullable String order,
            @Nullable List<BranchResult> results) {
        this(participant, channel, slot, timeout, order, results, null);
    }

    /** Path of the request. */
    public static final String PATH = "/v1/polls";

    /** Number of slots of a channel. */
    public static final int SLOTS = 32;

    /** Well below the idle timeouts of proxies; it also limits how long a connection can be dead unnoticed. */
    public static final Duration MAX_TIMEOUT = Duration.ofSeconds(10);
}
