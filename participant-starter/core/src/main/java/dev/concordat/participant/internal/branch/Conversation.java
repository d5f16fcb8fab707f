package dev.concordat.participant.internal.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * State machine of a local transaction that is held open for several calls of one global transaction. It tracks which
 * calls are active and whether the transaction can still vote. Calls run one at a time, except that a nested call runs
 * inside the call that made it. Every way of ending is final, so the transaction is never prepared twice and no work
 * joins after the vote. Pure apart from its own fields; not thread-safe.
 */
public final class Conversation {

    /** The result of a call's attempt to enter the conversation. */
    public sealed interface Admission {

        /** The call is active until {@link #leave}. */
        record Entered() implements Admission {}

        /** Another call is active; try again after it has left. */
        record Wait() implements Admission {}

        /** The call can never enter. */
        record Refused(String reason) implements Admission {}
    }

    /** The action to take when the vote is requested. */
    public sealed interface Asked {

        /** Prepare the transaction, then call {@link #voted}. */
        record Prepare() implements Asked {}

        /** Roll back the remaining work, then call {@link #voted} with a refusal. */
        record RollBack(String reason) implements Asked {}

        /** The transaction has already voted. */
        record Voted(Vote vote) implements Asked {}
    }

    /**
     * A call that works in the conversation.
     *
     * @param call the branch id that the caller assigned to the call; null for the initiator itself
     */
    public record Worker(@Nullable BranchId call) {

        /** Whether {@code inner} is a direct or indirect nested call of this one. */
        boolean contains(Worker inner) {
            if (call == null) {
                return inner.call != null;
            }
            return inner.call != null && inner.call.value().startsWith(call.value() + ".");
        }
    }

    private final Deque<Worker> inside = new ArrayDeque<>();
    private final Set<Worker> kept = new LinkedHashSet<>();
    private @Nullable String rollbackOnly;
    private @Nullable String over;
    private @Nullable Vote vote;

    /** Tries to admit a call to the conversation. */
    public Admission enter(Worker worker) {
        if (over != null) {
            return new Admission.Refused(over);
        }
        if (rollbackOnly != null) {
            return new Admission.Refused(rollbackOnly);
        }
        if (!inside.isEmpty() && !inside.getLast().contains(worker)) {
            return new Admission.Wait();
        }
        if (worker.call() != null && kept.contains(worker)) {
            // It is unknown here which of the two executions' responses the caller receives.
            rollbackOnly = "call " + worker.call() + " was delivered twice";
            return new Admission.Refused(rollbackOnly);
        }
        inside.addLast(worker);
        return new Admission.Entered();
    }

    /**
     * Records that a call has ended.
     *
     * @param keeps whether the call's work is kept; false if it has been undone
     * @throws IllegalStateException if the call has not entered
     */
    public void leave(Worker worker, boolean keeps) {
        if (!inside.contains(worker)) {
            throw new IllegalStateException(worker + " is not active in this branch");
        }
        while (!inside.removeLast().equals(worker)) {
            setRollbackOnly("a nested call was still running when the enclosing call ended");
        }
        if (keeps) {
            kept.add(worker);
        }
    }

    /** Whether this call is active in the conversation. */
    public boolean isInside(Worker worker) {
        return inside.contains(worker);
    }

    /** Whether this call is active and has no active nested call. */
    public boolean isInnermost(Worker worker) {
        return worker.equals(inside.peekLast());
    }

    /** Marks the transaction rollback-only. The first reason is kept. */
    public void setRollbackOnly(String reason) {
        if (rollbackOnly == null) {
            rollbackOnly = reason;
        }
    }

    /** Handles a request for the vote. No call can enter afterwards. */
    public Asked ask() {
        if (vote != null) {
            return new Asked.Voted(vote);
        }
        String ended = over;
        over = "its vote has already been requested, and this work came too late";
        if (ended != null) {
            return new Asked.RollBack(ended);
        }
        if (rollbackOnly != null) {
            return new Asked.RollBack(rollbackOnly);
        }
        return inside.isEmpty() ? new Asked.Prepare() : new Asked.RollBack("a call was still running in it");
    }

    /** Records the vote, which is also returned for every repeated request. */
    public void voted(Vote given) {
        if (vote != null && vote != given) {
            throw new IllegalStateException("it has voted " + vote + " before");
        }
        vote = given;
    }

    /** Ends the conversation without a vote. Returns true if it was still open; the caller must then roll it back. */
    public boolean end(String reason) {
        if (over != null) {
            return false;
        }
        over = reason;
        return true;
    }

    /** Returns the reason why no more calls can enter; null while the conversation is open. */
    public @Nullable String over() {
        return over;
    }
}
