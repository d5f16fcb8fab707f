package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A JSON request to the leader about its channels. It is one of three kinds: a poll ({@code poll}), an order for the
 * channel at {@code address} ({@code order}), or the notice that a connection of that channel closed (only {@code
 * address}).
 *
 * @param returned id of the order that the closed connection did not receive
 * @param consents whether the poll consents to cuts; null unless the request is a poll
 */
record ChannelRequest(
        @Nullable PollRequest poll,
        @Nullable String address,
        @Nullable PollOrder order,
        long withinMillis,
        @Nullable String returned,
        @Nullable Boolean consents) {

    static ChannelRequest poll(PollRequest poll, boolean consents) {
        return new ChannelRequest(poll, null, null, 0, null, consents);
    }

    static ChannelRequest order(String address, PollOrder order, Duration timeout) {
        return new ChannelRequest(null, address, order, timeout.toMillis(), null, null);
    }

    static ChannelRequest disconnected(String address, @Nullable String returned) {
        return new ChannelRequest(null, address, null, 0, returned, null);
    }

    /** The leader's response: {@code polled} to a poll, the other fields to an order. */
    record Response(
            @Nullable PollResponse polled,
            @Nullable List<BranchResult> results,
            @Nullable Failure failure,
            String why) {

        static final Response EMPTY = new Response(null, null, null, "");

        enum Failure {
            NO_ANSWER,
            NOT_REACHED,
            NOT_CALLED
        }

        static Response of(PollResponse polled) {
            return new Response(polled, null, null, "");
        }

        static Response of(CallResult result) {
            return switch (result) {
                case CallResult.Responded responded -> new Response(null, responded.results(), null, "");
                case CallResult.Unusable unusable -> new Response(null, null, Failure.NO_ANSWER, unusable.reason());
                case CallResult.NoResponse noResponse ->
                    new Response(null, null, Failure.NO_ANSWER, noResponse.reason());
                case CallResult.NotReached notReached ->
                    new Response(null, null, Failure.NOT_REACHED, notReached.reason());
                case CallResult.NotCalled notCalled -> new Response(null, null, Failure.NOT_CALLED, notCalled.reason());
            };
        }

        CallResult result() {
            return switch (failure) {
                case null -> new CallResult.Responded(Objects.requireNonNullElse(results, List.of()));
                case NO_ANSWER -> new CallResult.NoResponse(why);
                case NOT_REACHED -> new CallResult.NotReached(why);
                case NOT_CALLED -> new CallResult.NotCalled(why);
            };
        }
    }
}
