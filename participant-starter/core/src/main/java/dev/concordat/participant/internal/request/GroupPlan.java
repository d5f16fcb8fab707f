package dev.concordat.participant.internal.request;

import dev.concordat.protocol.Limits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Batches commits for one node into shared requests, and interprets the response for each commit. If no request is in
 * flight, a commit is sent immediately and alone. Commits that arrive in the meantime are sent together when that
 * request returns, or after {@link #PATIENCE}, so that a hanging request does not block them. The group size therefore
 * follows the load, and no commit waits for a group to fill.
 *
 * <p>Pure apart from its own fields: monotonic clock readings, commits and responses are arguments. Not thread-safe.
 *
 * @param <C> a waiting commit
 */
public final class GroupPlan<C extends GroupPlan.Member> {

    /** How long batching stays off after a group was not understood, by a node of an older version or by a proxy. */
    public static final Duration MEMORY = Duration.ofSeconds(10);

    /** How long a commit waits for an earlier request to return, if the limit allows another request in flight. */
    public static final Duration PATIENCE = Duration.ofMillis(50);

    private static final int OK = 200;

    /** Overhead per commit in bytes, in addition to its own request. */
    private static final int MARGIN = 200;

    private final int mostUnderWay;
    private final Queue<C> waiting = new ArrayDeque<>();
    private int underWay;
    private long lastSent;
    private @Nullable Long aloneUntil;

    /** The properties of a commit that batching needs. */
    public interface Member {

        /** Returns the length of the commit's own request, in characters. */
        int length();

        /** Whether a caller still waits for the response. */
        boolean isWanted();
    }

    /** The meaning of a response for the commits in the group. */
    public enum Verdict {
        /** Each commit gets this response, as if it had been sent alone. */
        SAME_FOR_EACH,
        /** The body has one result per commit, in the order of the group; see {@link GroupPlan#told}. */
        ONE_FOR_EACH,
        /** No commit was decided, and each is sent again alone. */
        SENT_ALONE
    }

    /**
     * Creates the plan for one node.
     *
     * @param mostUnderWay maximum number of requests in flight; up to this many callers need no batching
     */
    public GroupPlan(int mostUnderWay) {
        this.mostUnderWay = mostUnderWay;
    }

    /** Queues a commit for the next group with free space. */
    public void add(C commit) {
        waiting.add(commit);
    }

    /** Returns the commits to send together now. Call it repeatedly until the result is empty. */
    public List<C> next(long now) {
        boolean together = aloneUntil == null || aloneUntil - now <= 0;
        List<C> group = new ArrayList<>();
        if (together && (underWay >= mostUnderWay || patienceLeft(now) > 0)) {
            return group;
        }
        int room = Limits.MAX_BODY_BYTES;
        while (!waiting.isEmpty() && group.size() < (together ? Limits.MAX_COMMITS : 1)) {
            room -= waiting.element().length() + MARGIN;
            if (room < 0 && !group.isEmpty()) {
                break;
            }
            C first = waiting.remove();
            if (first.isWanted()) {
                group.add(first);
            }
        }
        if (!group.isEmpty()) {
            underWay++;
            lastSent = now;
        }
        return group;
    }

    /**
     * Returns when to call {@link #next} again if no response arrives.
     *
     * @return nanoseconds from now, at least one; zero if no commit is waiting, or only a response can unblock one
     */
    public long lookAgainIn(long now) {
        return waiting.isEmpty() || underWay >= mostUnderWay ? 0 : Math.max(1, patienceLeft(now));
    }

    private long patienceLeft(long now) {
        return underWay == 0 ? 0 : Math.max(0, lastSent + PATIENCE.toNanos() - now);
    }

    /** Records the result of a group's request, which allows further requests. */
    public Verdict ended(List<C> group, RequestResult reply, long now) {
        underWay--;
        if (group.size() == 1 || reply instanceof RequestResult.NotDelivered) {
            return Verdict.SAME_FOR_EACH;
        }
        if (reply instanceof RequestResult.Answered answered && answered.status() == OK) {
            return Verdict.ONE_FOR_EACH;
        }
        aloneUntil = now + MEMORY.toNanos();
        if (reply instanceof RequestResult.Answered) {
            // A coordinator rejected the whole group: nothing was decided, and a single commit may be the cause.
            waiting.addAll(group);
            return Verdict.SENT_ALONE;
        }
        return Verdict.SAME_FOR_EACH;
    }

    /**
     * Returns the result for one commit of a group.
     *
     * @param asked the commit's transaction
     * @param answered the transaction named by the result at the same position
     * @param type the problem type; empty if the result is not a problem
     */
    public static RequestResult told(String asked, String answered, int status, String type, String body) {
        return answered.equals(asked)
                ? RequestResult.of(status, type, body, "a coordinator")
                : new RequestResult.Lost("the batch response has no result for this commit");
    }
}
