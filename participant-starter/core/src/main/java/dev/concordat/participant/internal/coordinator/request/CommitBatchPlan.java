package dev.concordat.participant.internal.coordinator.request;

import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ProblemType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Batches commits for one node into shared requests, and interprets the response for each commit. While few commits are
 * outstanding, each is sent immediately, because a request returns only after phase two and their rows stay locked meanwhile.
 * Otherwise they are sent together when a request returns, or after {@link #MAX_LINGER}, so that a hanging request does not block
 * them. The group size therefore follows the load, and no commit waits for a group to fill.
 *
 * <p>Pure apart from its own fields: monotonic clock readings, commits and responses are arguments. Not thread-safe.
 *
 * @param <C> a waiting commit
 */
public final class CommitBatchPlan<C extends CommitBatchPlan.Item> {

    /** How long batching stays off after a group was not understood, for example by a proxy. */
    public static final Duration BATCHING_BACKOFF = Duration.ofSeconds(10);

    /** How long a commit waits for an earlier request to return, if the limit allows another request in flight. */
    public static final Duration MAX_LINGER = Duration.ofMillis(50);

    /** Up to this many commits, in flight or waiting, none waits for another. */
    public static final int MAX_UNBATCHED = 4;

    /**
     * The limit on concurrent requests for commits with all their votes. A batch gets its response when its slowest commit is
     * complete, so the limit covers all requests that can start within {@link AwaitHeader#LONGEST}: the unbatched ones, and one per
     * {@link #MAX_LINGER}. A hanging participant then cannot block commits that do not involve it.
     */
    public static final int MAX_IN_FLIGHT = 10 + MAX_UNBATCHED;

    private static final int OK = 200;
    private static final String VOTES_PENDING = "votes-pending";
    private static final RequestResult NEEDS_OWN_REQUEST =
            new RequestResult.NotDelivered("the votes did not arrive in time for the batch");

    /** Overhead per commit in bytes, in addition to its own request. */
    private static final int OVERHEAD_BYTES = 200;

    /** The limit on the distinct origins of a batch. They share one header, and servers and proxies accept about 8 KB of headers. */
    private static final int MAX_ORIGIN_BYTES = 2_048;

    private final int maxInFlight;
    private final Queue<C> waiting = new ArrayDeque<>();
    private int inFlight;
    private int commitsInFlight;
    private long lastSent;
    private @Nullable Long batchingDisabledUntil;

    /** The properties of a commit that batching needs. */
    public interface Item {

        /** Returns the length of the commit's own request, in characters. */
        int length();

        /** Returns the header value that names the commit's origin, if it has one. */
        default @Nullable String origin() {
            return null;
        }

        /** Whether a caller still waits for the response. */
        boolean isAwaited();
    }

    /** The meaning of a response for the commits in the group. */
    public enum Disposition {
        /** Each commit gets this response, as if it had been sent alone. */
        SHARED_RESULT,
        /** The body has one result per commit, in the order of the group; see {@link CommitBatchPlan#resultFor}. */
        RESULT_PER_COMMIT,
        /** No commit was decided, and each is sent again alone. */
        RETRY_INDIVIDUALLY
    }

    /**
     * Creates the plan for one node.
     *
     * @param maxInFlight maximum number of requests in flight; up to this many callers need no batching
     */
    public CommitBatchPlan(int maxInFlight) {
        this.maxInFlight = maxInFlight;
    }

    /** Returns the limit on concurrent requests. There is none if votes are needed, because a single commit may wait long for them. */
    public static int maxInFlight(boolean needsVotes) {
        return needsVotes ? Integer.MAX_VALUE : MAX_IN_FLIGHT;
    }

    /** Queues a commit for the next group with free space. */
    public void add(C commit) {
        waiting.add(commit);
    }

    /** Returns the commits to send together now. Call it repeatedly until the result is empty. */
    public List<C> next(long now) {
        boolean batching = batchingDisabledUntil == null || batchingDisabledUntil - now <= 0;
        List<C> batch = new ArrayList<>();
        if (batching && (inFlight >= maxInFlight || remainingLinger(now) > 0)) {
            return batch;
        }
        int remainingBytes = Limits.MAX_BODY_BYTES;
        int remainingOriginBytes = MAX_ORIGIN_BYTES;
        Set<String> origins = new LinkedHashSet<>();
        while (!waiting.isEmpty() && batch.size() < (batching ? Limits.MAX_COMMITS : 1)) {
            remainingBytes -= waiting.element().length() + OVERHEAD_BYTES;
            String origin = waiting.element().origin();
            remainingOriginBytes -= origin != null && origins.add(origin) ? origin.length() : 0;
            if ((remainingBytes < 0 || remainingOriginBytes < 0) && !batch.isEmpty()) {
                break;
            }
            C first = waiting.remove();
            if (first.isAwaited()) {
                batch.add(first);
            }
        }
        if (!batch.isEmpty()) {
            inFlight++;
            commitsInFlight += batch.size();
            lastSent = now;
        }
        return batch;
    }

    /**
     * Returns when to call {@link #next} again if no response arrives.
     *
     * @return nanoseconds from now, at least one; zero if no commit is waiting, or only a response can unblock one
     */
    public long nextCheckDelay(long now) {
        return waiting.isEmpty() || inFlight >= maxInFlight ? 0 : Math.max(1, remainingLinger(now));
    }

    private long remainingLinger(long now) {
        return inFlight == 0 || commitsInFlight + waiting.size() <= MAX_UNBATCHED
                ? 0
                : Math.max(0, lastSent + MAX_LINGER.toNanos() - now);
    }

    /** Records the result of a group's request, which allows further requests. */
    public Disposition onResult(List<C> batch, RequestResult result, long now) {
        inFlight--;
        commitsInFlight -= batch.size();
        if (batch.size() == 1 || result instanceof RequestResult.NotDelivered) {
            return Disposition.SHARED_RESULT;
        }
        if (result instanceof RequestResult.Responded response && response.status() == OK) {
            return Disposition.RESULT_PER_COMMIT;
        }
        batchingDisabledUntil = now + BATCHING_BACKOFF.toNanos();
        if (result instanceof RequestResult.Responded) {
            // A coordinator rejected the whole group: nothing was decided, and a single commit may be the cause.
            waiting.addAll(batch);
            return Disposition.RETRY_INDIVIDUALLY;
        }
        return Disposition.SHARED_RESULT;
    }

    /**
     * Returns the result for one commit of a group.
     *
     * @param requestedId the commit's transaction
     * @param returnedId the transaction named by the result at the same position
     * @param type the problem type; empty if the result is not a problem
     */
    public static RequestResult resultFor(String requestedId, String returnedId, int status, String type, String body) {
        if (!returnedId.equals(requestedId)) {
            return new RequestResult.Lost("the batch response has no result for this commit");
        }
        return ProblemType.slugOf(type).equals(VOTES_PENDING)
                ? NEEDS_OWN_REQUEST
                : RequestResult.of(status, type, body, "a coordinator");
    }

    /** Whether this result of {@link #resultFor} means that the commit must now be sent alone, to the same node. */
    public static boolean needsOwnRequest(RequestResult result) {
        return result.equals(NEEDS_OWN_REQUEST);
    }
}
