package dev.concordat.participant.internal.request;

import dev.concordat.protocol.Limits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Which commits go to one node together, and what the reply to a request that they shared says of each. One that finds no
 * request under way goes out at once and alone; those that come meanwhile go together as soon as it has its reply, or after
 * {@link #PATIENCE}, so that a request that hangs holds up nobody. So the size of a group follows the load, and nobody waits
 * for a group to fill. Pure but for its own fields: readings of a monotonic clock, commits and replies come in. Not
 * thread-safe.
 *
 * @param <C> a commit that waits
 */
public final class GroupPlan<C extends GroupPlan.Member> {

    /** For so long, who made nothing of a group gets none: a node of an older build, or a proxy before it. */
    public static final Duration MEMORY = Duration.ofSeconds(10);

    /** How long a commit waits for the reply to a request that it is not in, while another one may be under way. */
    public static final Duration PATIENCE = Duration.ofMillis(50);

    private static final int OK = 200;

    /** Bytes around each commit, beside those of its own request. */
    private static final int MARGIN = 200;

    private final int mostUnderWay;
    private final Queue<C> waiting = new ArrayDeque<>();
    private int underWay;
    private long lastSent;
    private @Nullable Long aloneUntil;

    /** What has to be known of a commit. */
    public interface Member {

        /** Of its own request, in characters. */
        int length();

        /** Whether anybody still waits for its reply. */
        boolean isWanted();
    }

    /** What the reply to a request says of those in it. */
    public enum Verdict {
        /** Each has this reply, as if it had been sent by itself. */
        SAME_FOR_EACH,
        /** The body has an answer for each, in the order of the group: {@link GroupPlan#told}. */
        ONE_FOR_EACH,
        /** Nothing was decided for anybody, and each is sent once more, by itself. */
        SENT_ALONE
    }

    /** @param mostUnderWay requests on their way at once; so many callers have nothing to do with groups */
    public GroupPlan(int mostUnderWay) {
        this.mostUnderWay = mostUnderWay;
    }

    /** It goes with the next group that has room. */
    public void add(C commit) {
        waiting.add(commit);
    }

    /** What goes out now, together; empty if nothing does. Ask again until it is. */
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
     * When to ask {@link #next} again although no reply has come.
     *
     * @return nanoseconds from now, one at least; zero if nobody waits, or only a reply can help
     */
    public long lookAgainIn(long now) {
        return waiting.isEmpty() || underWay >= mostUnderWay ? 0 : Math.max(1, patienceLeft(now));
    }

    private long patienceLeft(long now) {
        return underWay == 0 ? 0 : Math.max(0, lastSent + PATIENCE.toNanos() - now);
    }

    /** The request of that group has its reply, so that others may go. */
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
            // Refused as a whole, by a coordinator: nothing was decided, and what is wrong may be one of them.
            waiting.addAll(group);
            return Verdict.SENT_ALONE;
        }
        return Verdict.SAME_FOR_EACH;
    }

    /**
     * What one commit of a group is told.
     *
     * @param asked the transaction that it is about
     * @param answered the one that the answer in its place is about
     * @param type of the problem; empty if it is none
     */
    public static RequestResult told(String asked, String answered, int status, String type, String body) {
        return answered.equals(asked)
                ? RequestResult.of(status, type, body, "a coordinator")
                : new RequestResult.Lost("the batch response has no result for this commit");
    }
}
