package dev.concordat.participant.internal.transaction.context;

import dev.concordat.protocol.BranchId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One scope's enlistments in held local transactions, which end in reverse order. Thread-safe. */
public final class HeldEnlistments {

    private final Deque<HeldEnlistment> enlistments = new ArrayDeque<>();
    private volatile boolean seemsToWrite;
    private volatile boolean receiptsWaived;

    /** Records that the scope is enlisted in a held local transaction. */
    public synchronized void add(HeldEnlistment enlistment) {
        enlistments.addLast(enlistment);
    }

    public synchronized boolean isEmpty() {
        return enlistments.isEmpty();
    }

    /** Returns the held branches in which the scope may have written. */
    public synchronized List<BranchId> writableBranches() {
        return enlistments.stream()
                .flatMap(enlistment -> enlistment.writableBranch().stream())
                .toList();
    }

    /** Records work with a statement that is no plain query. */
    public void markWriting() {
        seemsToWrite = true;
    }

    /**
     * Lets the scope's work commit although the initiator never learns of it, if it has only run queries. Returns whether that is
     * so. The work is kept, because a query can write through a function.
     */
    public boolean tryWaiveReceipts() {
        receiptsWaived = !seemsToWrite;
        return receiptsWaived;
    }

    public boolean areReceiptsWaived() {
        return receiptsWaived;
    }

    /** Ends all enlistments, prepares their transactions and returns the votes. For use by the initiator. */
    public List<HeldEnlistment.VoteResult> prepareAll() {
        List<HeldEnlistment.VoteResult> votes = new ArrayList<>();
        for (HeldEnlistment last = pollLast(); last != null; last = pollLast()) {
            if (!last.isAbandoned()) {
                votes.add(last.vote());
            }
        }
        return votes;
    }

    /** Ends all enlistments without preparing their transactions. */
    public void endAll(HeldEnlistment.Outcome result) {
        for (HeldEnlistment last = pollLast(); last != null; last = pollLast()) {
            last.end(result);
        }
    }

    private synchronized @Nullable HeldEnlistment pollLast() {
        return enlistments.pollLast();
    }
}
