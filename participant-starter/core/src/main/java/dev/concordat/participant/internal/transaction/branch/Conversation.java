package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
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
    public sealed interface EntryResult {

        /** The call is active until {@link #leave}. */
        record Entered() implements EntryResult {}

        /** Another call is active; try again after it has left. */
        record Wait() implements EntryResult {}

        /** The call can never enter. */
        record Refused(String reason) implements EntryResult {}
    }

    /** The action to take when the vote is requested. */
    public sealed interface VoteAction {

        /** Prepare the transaction, then call {@link #recordVote}. */
        record PrepareTransaction() implements VoteAction {}

        /** Roll back the remaining work, then call {@link #recordVote} with a refusal. */
        record RollBack(String reason) implements VoteAction {}

        /** The transaction has already voted. */
        record Voted(Vote vote) implements VoteAction {}
    }

    /**
     * A call that works in the conversation.
     *
     * @param branchId the branch id that the caller assigned to the call; null for the initiator itself
     */
    public record Call(@Nullable BranchId branchId) {

        /** Whether {@code inner} is a direct or indirect nested call of this one. */
        boolean contains(Call inner) {
            if (branchId == null) {
                return inner.branchId != null;
            }
            return inner.branchId != null && inner.branchId.value().startsWith(branchId.value() + ".");
        }
    }

    private final Deque<Call> activeCalls = new ArrayDeque<>();
    private final Set<Call> completedCalls = new LinkedHashSet<>();
    private final EnclosingCalls withCompletedCall = new EnclosingCalls();
    private final Set<Call> enteredAfterNestedCall = new LinkedHashSet<>();
    private final Map<Call, Long> receiptsAtSavepoint = new LinkedHashMap<>();
    private long receipts;
    private boolean hasIncomingCalls;
    private boolean hasFailedWork;
    private @Nullable String rollbackReason;
    private @Nullable String endReason;
    private @Nullable Vote vote;

    /** Tries to admit a call to the conversation. */
    public EntryResult enter(Call call) {
        if (endReason != null) {
            return new EntryResult.Refused(endReason);
        }
        if (rollbackReason != null) {
            return new EntryResult.Refused(rollbackReason);
        }
        if (!activeCalls.isEmpty() && !activeCalls.getLast().contains(call)) {
            return new EntryResult.Wait();
        }
        if (call.branchId() != null && completedCalls.contains(call)) {
            // It is unknown here which of the two executions' responses the caller receives.
            rollbackReason = "call " + call.branchId() + " was delivered twice";
            return new EntryResult.Refused(rollbackReason);
        }
        if (call.branchId() == null ? hasIncomingCalls() : withCompletedCall.contains(call.branchId())) {
            enteredAfterNestedCall.add(call);
        }
        activeCalls.addLast(call);
        return new EntryResult.Entered();
    }

    /** Records that work of an active call begins. Undoing the call returns to where its first work began. */
    public void markSavepoint(Call call) {
        receiptsAtSavepoint.putIfAbsent(call, receipts);
    }

    /** Adds the receipt of an execution whose work is kept. */
    public void addReceipt(long receipt) {
        receipts += receipt;
    }

    /** Returns the sum of the receipts of all executions whose work is in the transaction. */
    public long receipts() {
        return receipts;
    }

    /**
     * Records that a call has ended. If it was undone, so were the nested calls since its savepoint.
     *
     * @param keepWork whether the call's work is kept; false if it has been undone
     * @throws IllegalStateException if the call has not entered
     */
    public void leave(Call call, boolean keepWork) {
        if (!activeCalls.contains(call)) {
            throw new IllegalStateException(call + " is not active in this branch");
        }
        while (!activeCalls.removeLast().equals(call)) {
            setRollbackOnly("a nested call was still running when the enclosing call ended");
        }
        Long atSavepoint = receiptsAtSavepoint.remove(call);
        if (keepWork) {
            completedCalls.add(call);
            if (call.branchId() != null) {
                withCompletedCall.addFor(call.branchId());
                hasIncomingCalls = true;
            }
        } else {
            receipts = atSavepoint == null ? receipts : atSavepoint;
            hasFailedWork |= enteredAfterNestedCall.contains(call);
        }
    }

    /** Whether a call other than the initiator has left work. */
    public boolean hasIncomingCalls() {
        return hasIncomingCalls;
    }

    /** Whether this call is active in the conversation. */
    public boolean isActive(Call call) {
        return activeCalls.contains(call);
    }

    /** Whether this call is active and has no active nested call. */
    public boolean isInnermost(Call call) {
        return call.equals(activeCalls.peekLast());
    }

    /** Marks the transaction rollback-only. The first reason is kept. */
    public void setRollbackOnly(String reason) {
        if (rollbackReason == null) {
            rollbackReason = reason;
        }
    }

    /** Handles a request for the vote. No call can enter afterwards. */
    public VoteAction requestVote() {
        if (vote != null) {
            return new VoteAction.Voted(vote);
        }
        String previousReason = endReason;
        endReason = "its vote has already been requested, and this work came too late";
        if (previousReason != null) {
            return new VoteAction.RollBack(previousReason);
        }
        if (rollbackReason != null) {
            return new VoteAction.RollBack(rollbackReason);
        }
        if (hasFailedWork) {
            return new VoteAction.RollBack("a call failed, and the work of a nested call precedes its savepoint");
        }
        return activeCalls.isEmpty()
                ? new VoteAction.PrepareTransaction()
                : new VoteAction.RollBack("a call was still running in it");
    }

    /** Records the vote, which is also returned for every repeated request. */
    public void recordVote(Vote newVote) {
        if (vote != null && vote != newVote) {
            throw new IllegalStateException("it has voted " + vote + " before");
        }
        vote = newVote;
    }

    /** Ends the conversation without a vote. Returns true if it was still open; the caller must then roll it back. */
    public boolean end(String reason) {
        if (endReason != null) {
            return false;
        }
        endReason = reason;
        return true;
    }

    /** Returns the reason why no more calls can enter; null while the conversation is open. */
    public @Nullable String endReason() {
        return endReason;
    }
}
