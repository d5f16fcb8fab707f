package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds the open polls of one instance, and the orders that wait for a poll or for their results. It has no threads,
 * clock or I/O; times are monotonic milliseconds. Not thread-safe.
 *
 * <p>Nothing here is durable, and nothing needs to be: an order that ends without results is repeated by the plan that
 * created it.
 */
final class Channel {

    /** How long an instance whose connection closed has to poll again before its orders fail. */
    static final long RECONNECT_MILLIS = 200;

    /** How long an idle instance may be without a poll before it counts as unreachable; it covers a leader change. */
    static final long PICKUP_MILLIS = 2_000;

    /** When results are this late, the open polls are ended, which shows whether their connections are still open. */
    static final long PROBE_MILLIS = 300;

    private static final int QUEUED = -1;

    private final Map<String, PendingOrder> orders = new LinkedHashMap<>();
    private final LinkedHashMap<Integer, CompletableFuture<PollResponse>> polls = new LinkedHashMap<>();
    private @Nullable Long disconnectedAt;
    private long activeAt;

    private static final class PendingOrder {
        final PollOrder order;
        final CompletableFuture<CallResult> result = new CompletableFuture<>();
        final long deadline;
        int slot = QUEUED;
        long probeAt = Long.MAX_VALUE;
        boolean sent;

        PendingOrder(PollOrder order, long deadline) {
            this.order = order;
            this.deadline = deadline;
        }
    }

    Channel(long now) {
        this.activeAt = now;
    }

    /** Queues an order. {@link #check} must be called until the result is there; cancelling the result withdraws the order. */
    CompletableFuture<CallResult> offer(PollOrder order, Duration timeout, long now) {
        if (orders.isEmpty() && disconnectedAt == null) {
            activeAt = now;
        }
        PendingOrder pendingOrder = new PendingOrder(order, now + timeout.toMillis());
        orders.put(order.id(), pendingOrder);
        check(now);
        return pendingOrder.result;
    }

    /** Takes the results of a poll and keeps it open. To end the poll, complete the response and call {@link #check}. */
    CompletableFuture<PollResponse> poll(PollRequest request, long now) {
        disconnectedAt = null;
        activeAt = now;
        PendingOrder reported = request.order() == null ? null : orders.remove(request.order());
        if (reported != null) {
            reported.result.complete(
                    new CallResult.Responded(Objects.requireNonNullElse(request.results(), List.of())));
        }
        orders.values().stream()
                .filter(lost -> lost.slot == request.slot() || Boolean.TRUE.equals(request.idle()))
                .forEach(lost -> lost.slot = QUEUED);
        CompletableFuture<PollResponse> replaced = polls.remove(request.slot());
        if (replaced != null) {
            replaced.complete(new PollResponse(null));
        }
        CompletableFuture<PollResponse> response = new CompletableFuture<>();
        if (request.timeout() == null) {
            response.complete(new PollResponse(null));
        } else {
            polls.put(request.slot(), response);
        }
        assignOrders(now);
        return response;
    }

    /**
     * Records that the connection of a poll was closed when its response was ready.
     *
     * @param order that the response carried, which the instance did not receive
     */
    void onDisconnected(@Nullable String order, long now) {
        PendingOrder undelivered = order == null ? null : orders.get(order);
        if (undelivered != null) {
            undelivered.slot = QUEUED;
            undelivered.sent = false;
        }
        if (disconnectedAt == null) {
            disconnectedAt = now;
        }
        // If the process died, its other connections are closed too. If not, it polls again, which clears
        // disconnectedAt.
        releasePolls();
    }

    /** Fails the orders that are overdue or cannot be delivered, and sends the others. */
    void check(long now) {
        orders.values().removeIf(pendingOrder -> pendingOrder.result.isDone());
        assignOrders(now);
        boolean hasOrdersInFlight = orders.values().stream().anyMatch(pendingOrder -> pendingOrder.slot != QUEUED);
        if (disconnectedAt == null && !hasOrdersInFlight && !orders.isEmpty() && now - activeAt >= PICKUP_MILLIS) {
            disconnectedAt = now - RECONNECT_MILLIS;
        }
        boolean unreachable = disconnectedAt != null && now - disconnectedAt >= RECONNECT_MILLIS;
        for (PendingOrder pendingOrder : List.copyOf(orders.values())) {
            if (unreachable) {
                complete(
                        pendingOrder,
                        pendingOrder.sent
                                ? new CallResult.NoResponse("the instance closed its connection before it sent results")
                                : new CallResult.NotReached("the instance is not polling the coordinators"));
            } else if (now >= pendingOrder.deadline) {
                complete(
                        pendingOrder,
                        new CallResult.NoResponse(
                                pendingOrder.sent
                                        ? "the instance sent no results in time"
                                        : "the instance did not poll in time"));
            } else if (pendingOrder.slot != QUEUED && now >= pendingOrder.probeAt) {
                pendingOrder.probeAt = now + PROBE_MILLIS;
                releasePolls();
            }
        }
    }

    private void complete(PendingOrder pendingOrder, CallResult result) {
        orders.remove(pendingOrder.order.id());
        pendingOrder.result.complete(result);
    }

    /** Gives each queued order to the newest poll, whose connection is the most likely to be alive. */
    private void assignOrders(long now) {
        polls.values().removeIf(CompletableFuture::isDone);
        for (PendingOrder pendingOrder : orders.values()) {
            while (pendingOrder.slot == QUEUED && !pendingOrder.result.isDone() && !polls.isEmpty()) {
                Map.Entry<Integer, CompletableFuture<PollResponse>> poll = polls.pollLastEntry();
                if (poll.getValue().complete(new PollResponse(pendingOrder.order))) {
                    pendingOrder.slot = poll.getKey();
                    pendingOrder.sent = true;
                    pendingOrder.probeAt = now + PROBE_MILLIS;
                }
            }
        }
    }

    private void releasePolls() {
        polls.values().forEach(poll -> poll.complete(new PollResponse(null)));
        polls.clear();
    }

    /** Ends all polls and orders, because this node stopped leading. */
    void close() {
        releasePolls();
        List.copyOf(orders.values())
                .forEach(pendingOrder -> complete(pendingOrder, new CallResult.NotCalled("the leader changed")));
    }

    boolean isEmpty() {
        return orders.isEmpty() && polls.isEmpty();
    }

    /**
     * Whether the instance is disconnected. Such a channel is kept even when empty, so that further orders fail
     * immediately.
     */
    boolean isDisconnected() {
        return disconnectedAt != null;
    }
}
