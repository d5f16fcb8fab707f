package dev.concordat.participant.internal.client;

import dev.concordat.participant.internal.request.RequestResult;
import dev.concordat.protocol.ProblemType;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Remembers nodes of an older version, which reject requests with unknown fields. The entries expire, because nodes are
 * upgraded one by one. Thread-safe.
 */
final class OlderNodes {

    /** Each expiry costs one rejected request. */
    static final Duration MEMORY = Duration.ofMinutes(1);

    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final String INVALID_REQUEST = "invalid-request";

    private final Map<Endpoint, Long> until = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    OlderNodes(LongSupplier nanos) {
        this.nanos = nanos;
    }

    boolean contains(Endpoint node) {
        Long end = until.get(node);
        return end != null && end - nanos.getAsLong() > 0;
    }

    /**
     * Returns the reply to {@code first}. If the node rejects that request as invalid, returns the reply to one that an
     * older version understands.
     */
    CompletableFuture<RequestResult> ask(
            Endpoint node, CompletableFuture<RequestResult> first, Supplier<CompletableFuture<RequestResult>> plainly) {
        CompletableFuture<RequestResult> both = first.thenCompose(reply -> {
            if (!isRefused(reply)) {
                return CompletableFuture.completedFuture(reply);
            }
            return plainly.get().thenApply(second -> {
                if (second instanceof RequestResult.Answered answered && answered.status() == OK) {
                    until.keySet().removeIf(other -> !contains(other));
                    until.put(node, nanos.getAsLong() + MEMORY.toNanos());
                }
                return second;
            });
        });
        // Canceling the reply cancels the HTTP call.
        var unused = both.whenComplete((reply, failure) -> first.cancel(true));
        return both;
    }

    private static boolean isRefused(RequestResult reply) {
        return reply instanceof RequestResult.Answered answered
                && answered.status() == BAD_REQUEST
                && ProblemType.slugOf(ProblemBody.typeOf("application/problem+json", answered.body()))
                        .equals(INVALID_REQUEST);
    }
}
