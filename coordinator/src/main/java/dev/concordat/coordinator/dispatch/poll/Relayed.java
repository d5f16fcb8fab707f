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
 */
record Relayed(
        @Nullable PollRequest poll,
        @Nullable String address,
        @Nullable PollOrder order,
        long withinMillis,
        @Nullable String returned) {

    static Relayed poll(PollRequest poll) {
        return new Relayed(poll, null, null, 0, null);
    }

    static Relayed order(String address, PollOrder order, Duration within) {
        return new Relayed(null, address, order, within.toMillis(), null);
    }

    static Relayed disconnected(String address, @Nullable String returned) {
        return new Relayed(null, address, null, 0, returned);
    }

    /** The leader's response: {@code polled} to a poll, the other fields to an order. */
    record Response(
            @Nullable PollResponse polled,
            @Nullable List<BranchResult> results,
            @Nullable Failure failure,
            String why) {

        static final Response NOTED = new Response(null, null, null, "");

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
                case CallResult.Answered answered -> new Response(null, answered.results(), null, "");
                case CallResult.Unusable unusable -> new Response(null, null, Failure.NO_ANSWER, unusable.why());
                case CallResult.NoAnswer silence -> new Response(null, null, Failure.NO_ANSWER, silence.why());
                case CallResult.NotReached unreached -> new Response(null, null, Failure.NOT_REACHED, unreached.why());
                case CallResult.NotCalled here -> new Response(null, null, Failure.NOT_CALLED, here.why());
            };
        }

        CallResult result() {
            return switch (failure) {
                case null -> new CallResult.Answered(Objects.requireNonNullElse(results, List.of()));
                case NO_ANSWER -> new CallResult.NoAnswer(why);
                case NOT_REACHED -> new CallResult.NotReached(why);
                case NOT_CALLED -> new CallResult.NotCalled(why);
            };
        }
    }
}
