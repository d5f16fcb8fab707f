package dev.concordat.participant.internal.request;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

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
    private static final Duration SHORTEST_ATTEMPT = Duration.ofMillis(250);

    /**
     * Extra wait beyond an attempt's timeout. An attempt whose response never ends does not report a timeout itself.
     */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final RequestTimeouts patience;
    private final HedgeBudget hedges;
    private final RandomGenerator random;
    private final Preference preference;
    private final int first;
    private final long end;
    private final long deadline;
    private int asked;
    private int running;
    private boolean lost;
    private boolean hedged;

    /**
     * The shortest back-off that the nodes of this round have requested, in milliseconds, capped at the maximum pause.
     */
    private long away = MAX_PAUSE_MILLIS;

    private String detail = "no attempt was made";

    /** The next step for the runner to execute. */
    public sealed interface Step {

        /** Send the request to this node, then call {@link RequestPlan#asked}. */
        record Ask(int node, Duration timeout) implements Step {}

        /** Wait this long for a response, then call {@link RequestPlan#ended} or {@link RequestPlan#silence}. */
        record Await(long nanos) implements Step {}

        /** Back off for this long, then call {@link RequestPlan#rested}. */
        record Rest(long millis) implements Step {}

        /** Final step: return this result, and cancel the attempts that are still in flight. */
        record End(RequestResult reply) implements Step {}
    }

    /** Selects the node that later requests try first. */
    public interface Preference {

        /** Prefers {@code to} instead of {@code from}; has no effect if another request has already changed it. */
        void prefer(int from, int to);
    }

    /**
     * Creates the plan for a request that begins at node {@code first}.
     *
     * @param end clock reading at which the request times out
     */
    public RequestPlan(
            RequestTimeouts patience,
            HedgeBudget hedges,
            RandomGenerator random,
            Preference preference,
            int first,
            long end) {
        this(patience, hedges, random, preference, first, end, end);
    }

    /**
     * Creates the plan for a request that is useless unless a node accepts it by a deadline. It ends as soon as no node
     * can do so, and the caller learns this immediately. After a lost response the request may have been accepted, so
     * attempts continue until {@code end}.
     *
     * @param deadline clock reading after which a request that was never delivered need not be sent; not after {@code
     *     end}
     */
    public RequestPlan(
            RequestTimeouts patience,
            HedgeBudget hedges,
            RandomGenerator random,
            Preference preference,
            int first,
            long end,
            long deadline) {
        this.patience = patience;
        this.hedges = hedges;
        this.random = random;
        this.preference = preference;
        this.first = first;
        this.end = end;
        this.deadline = deadline;
    }

    /** Returns the first step. */
    public Step begin(long now) {
        return ask(now);
    }

    /** Continues after the request was sent to the node. */
    public Step asked(long now) {
        return await(now);
    }

    /**
     * Continues after the wait ended without a response. Only one hedge runs at a time, because two nodes are enough to
     * get past an unresponsive one.
     */
    public Step silence(long now) {
        if (hedged) {
            lost = true;
            detail = "no response in time";
            return giveUp();
        }
        hedged = true;
        return patience.nodes() > 1 && isTimeForAnother(now) && hedges.spend() ? ask(now) : await(now);
    }

    /** Continues with the result of an attempt. */
    public Step ended(int node, RequestResult reply, long now) {
        if (reply instanceof RequestResult.Answered answer && isFinal(answer)) {
            if (asked == 1) {
                hedges.earn();
            }
            preference.prefer(first, node);
            return new Step.End(reply);
        }
        running--;
        lost |= reply instanceof RequestResult.Lost;
        detail = reply instanceof RequestResult.NotDelivered refused ? refused.detail() : reply.toString();
        away = Math.min(
                away,
                reply instanceof RequestResult.NotDelivered refused
                        ? refused.away().toMillis()
                        : 0);
        int nodes = patience.nodes();
        preference.prefer(node, (node + 1) % nodes);
        if (running > 0) {
            return await(now);
        }
        return asked % nodes == 0 ? rest(asked / nodes - 1, now) : another(now);
    }

    /** Continues after the back-off. */
    public Step rested(long now) {
        return another(now);
    }

    private Step ask(long now) {
        int node = (first + asked) % patience.nodes();
        Duration left = Duration.ofNanos(Math.max(TimeUnit.MILLISECONDS.toNanos(1), end - now));
        Duration timeout = left.compareTo(patience.requestTimeout()) < 0 ? left : patience.requestTimeout();
        running++;
        asked++;
        return new Step.Ask(node, timeout);
    }

    private Step await(long now) {
        // Wait slightly beyond the attempt's own timeout to receive its error, but never long beyond the end.
        long untilOver = patience.requestTimeout().plus(GRACE).toNanos();
        long wanted = hedged ? untilOver : patience.hedgeAfter().toNanos();
        return new Step.Await(Math.min(wanted, Math.max(0, end + GRACE.toNanos() - now)));
    }

    private Step another(long now) {
        if (left(now) < SHORTEST_ATTEMPT.toNanos()) {
            return giveUp();
        }
        hedged = false;
        return ask(now);
    }

    /** Backs off after each round: exponentially with jitter, and for at least the time that the nodes requested. */
    private Step rest(int round, long now) {
        long millis = Math.min(MAX_PAUSE_MILLIS, 20L << Math.min(round, 6));
        // Clients that were rejected at the same time must not retry at the same time.
        long spread = away == 0 ? 0 : random.nextLong(away);
        long pause = away + spread + random.nextLong(millis / 2, millis + 1);
        away = MAX_PAUSE_MILLIS;
        return TimeUnit.NANOSECONDS.toMillis(left(now)) < pause + SHORTEST_ATTEMPT.toMillis()
                ? giveUp()
                : new Step.Rest(pause);
    }

    /** Returns the nanoseconds left for another attempt when none is in flight. */
    private long left(long now) {
        return (lost ? end : deadline) - now;
    }

    private Step giveUp() {
        return new Step.End(lost ? new RequestResult.Lost(detail) : new RequestResult.NotDelivered(detail));
    }

    /** A node with a wrong clock may reject a request that another node, tried earlier, is still deciding. */
    private boolean isFinal(RequestResult.Answered answer) {
        return answer.settles() || (!lost && running == 1);
    }

    private boolean isTimeForAnother(long now) {
        return end - now >= SHORTEST_ATTEMPT.toNanos();
    }
}
