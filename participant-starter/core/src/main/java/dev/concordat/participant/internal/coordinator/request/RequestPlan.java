package dev.concordat.participant.internal.coordinator.request;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Plans one request to the coordinators: which node to try when, and which response is final. Nodes are tried in turn.
 * If one does not respond within {@code hedgeAfter}, the next is tried concurrently, because a paused or partitioned
 * node never responds.
 *
 * <p>Pure apart from its own fields: monotonic clock readings, responses and randomness are arguments, and each method
 * returns the next step. Not thread-safe.
 */
public final class RequestPlan {

    /**
     * Kept short: the transaction holds locks in the meantime, and requests are few regardless of the number of
     * callers.
     */
    private static final long MAX_PAUSE_MILLIS = 1_000;

    /**
     * No attempt starts with less time left: it would time out, and turn a definite refusal into an unknown outcome.
     */
    private static final Duration MIN_ATTEMPT_TIME = Duration.ofMillis(250);

    /**
     * Extra wait beyond an attempt's timeout. An attempt whose response never ends does not report a timeout itself.
     */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final RequestTimeouts timeouts;
    private final HedgeBudget hedges;
    private final RandomGenerator random;
    private final NodePreference nodePreference;
    private final int firstNode;
    private final long expiresAt;
    private final long deliveryDeadline;
    private int attempts;
    private int inFlight;
    private boolean responseLost;
    private boolean hedged;

    /** The detail of a rejection that every node would repeat. No attempt starts after it. */
    private @Nullable String lastingRejection;

    /**
     * The shortest back-off that the nodes of this round have requested, in milliseconds, capped at the maximum pause.
     */
    private long retryAfterMillis = MAX_PAUSE_MILLIS;

    private String detail = "no attempt was made";

    /** The next step for the runner to execute. */
    public sealed interface Step {

        /** Send the request to this node, then call {@link RequestPlan#onSent}. */
        record Send(int node, Duration timeout) implements Step {}

        /** Wait this long for a response, then call {@link RequestPlan#onResult} or {@link RequestPlan#onTimeout}. */
        record Await(long nanos) implements Step {}

        /** Back off for this long, then call {@link RequestPlan#onBackoffElapsed}. */
        record Backoff(long millis) implements Step {}

        /** Final step: return this result, and cancel the attempts that are still in flight. */
        record Done(RequestResult result) implements Step {}
    }

    /** Selects the node that later requests try first. */
    public interface NodePreference {

        /** Prefers {@code to} instead of {@code from}; has no effect if another request has already changed it. */
        void prefer(int from, int to);
    }

    /**
     * Creates the plan for a request that is useless unless a node accepts it by a deadline. It ends as soon as no node
     * can do so, and the caller learns this immediately. After a lost response the request may have been accepted, so
     * attempts continue until {@code expiresAt}.
     *
     * @param deliveryDeadline clock reading after which a request that was never delivered need not be sent; not after {@code
     *     end}
     */
    public RequestPlan(
            RequestTimeouts timeouts,
            HedgeBudget hedges,
            RandomGenerator random,
            NodePreference nodePreference,
            int firstNode,
            long expiresAt,
            long deliveryDeadline) {
        this.timeouts = timeouts;
        this.hedges = hedges;
        this.random = random;
        this.nodePreference = nodePreference;
        this.firstNode = firstNode;
        this.expiresAt = expiresAt;
        this.deliveryDeadline = deliveryDeadline;
    }

    /** Returns the first step. */
    public Step begin(long now) {
        return send(now);
    }

    /** Continues after the request was sent to the node. */
    public Step onSent(long now) {
        return await(now);
    }

    /**
     * Continues after the wait ended without a response. Only one hedge runs at a time, because two nodes are enough to
     * get past an unresponsive one.
     */
    public Step onTimeout(long now) {
        if (hedged) {
            responseLost = true;
            detail = "no response in time";
            return giveUp();
        }
        hedged = true;
        return timeouts.nodeCount() > 1 && hasTimeForAttempt(now) && hedges.tryAcquire() ? send(now) : await(now);
    }

    /** Continues with the result of an attempt. */
    public Step onResult(int node, RequestResult result, long now) {
        if (result instanceof RequestResult.Responded response && isFinal(response)) {
            if (attempts == 1) {
                hedges.credit();
            }
            nodePreference.prefer(firstNode, node);
            return new Step.Done(result);
        }
        inFlight--;
        responseLost |= result instanceof RequestResult.Lost;
        detail = result instanceof RequestResult.NotDelivered refused ? refused.detail() : result.toString();
        retryAfterMillis = Math.min(
                retryAfterMillis,
                result instanceof RequestResult.NotDelivered refused
                        ? refused.retryAfter().toMillis()
                        : 0);
        int nodes = timeouts.nodeCount();
        if (result instanceof RequestResult.NotDelivered refused && refused.lasting()) {
            lastingRejection = refused.detail();
            nodePreference.prefer(firstNode, node);
        } else {
            nodePreference.prefer(node, (node + 1) % nodes);
        }
        if (inFlight > 0) {
            return await(now);
        }
        if (lastingRejection != null) {
            detail = responseLost ? "an attempt got no response, and " + lastingRejection : lastingRejection;
            return giveUp();
        }
        return attempts % nodes == 0 ? backOff(attempts / nodes - 1, now) : retry(now);
    }

    /** Continues after the back-off. */
    public Step onBackoffElapsed(long now) {
        return retry(now);
    }

    private Step send(long now) {
        int node = (firstNode + attempts) % timeouts.nodeCount();
        Duration remaining = Duration.ofNanos(Math.max(TimeUnit.MILLISECONDS.toNanos(1), expiresAt - now));
        Duration timeout = remaining.compareTo(timeouts.requestTimeout()) < 0 ? remaining : timeouts.requestTimeout();
        inFlight++;
        attempts++;
        return new Step.Send(node, timeout);
    }

    private Step await(long now) {
        // Wait slightly beyond the attempt's own timeout to receive its error, but never long beyond the end.
        long attemptNanos = timeouts.requestTimeout().plus(GRACE).toNanos();
        long waitNanos = hedged ? attemptNanos : timeouts.hedgeAfter().toNanos();
        return new Step.Await(Math.min(waitNanos, Math.max(0, expiresAt + GRACE.toNanos() - now)));
    }

    private Step retry(long now) {
        if (remainingNanos(now) < MIN_ATTEMPT_TIME.toNanos()) {
            return giveUp();
        }
        hedged = false;
        return send(now);
    }

    /** Backs off after each round: exponentially with jitter, and for at least the time that the nodes requested. */
    private Step backOff(int round, long now) {
        long millis = Math.min(MAX_PAUSE_MILLIS, 20L << Math.min(round, 6));
        // Clients that were rejected at the same time must not retry at the same time.
        long jitter = retryAfterMillis == 0 ? 0 : random.nextLong(retryAfterMillis);
        long pause = retryAfterMillis + jitter + random.nextLong(millis / 2, millis + 1);
        retryAfterMillis = MAX_PAUSE_MILLIS;
        return TimeUnit.NANOSECONDS.toMillis(remainingNanos(now)) < pause + MIN_ATTEMPT_TIME.toMillis()
                ? giveUp()
                : new Step.Backoff(pause);
    }

    /** Returns the nanoseconds left for another attempt when none is in flight. */
    private long remainingNanos(long now) {
        return (responseLost ? expiresAt : deliveryDeadline) - now;
    }

    private Step giveUp() {
        return new Step.Done(responseLost ? new RequestResult.Lost(detail) : new RequestResult.NotDelivered(detail));
    }

    /** A node with a wrong clock may reject a request that another node, tried earlier, is still deciding. */
    private boolean isFinal(RequestResult.Responded response) {
        return response.isConclusive() || (!responseLost && inFlight == 1);
    }

    private boolean hasTimeForAttempt(long now) {
        return expiresAt - now >= MIN_ATTEMPT_TIME.toNanos();
    }
}
