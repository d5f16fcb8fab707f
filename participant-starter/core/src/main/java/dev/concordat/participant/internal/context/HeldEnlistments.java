package dev.concordat.participant.internal.context;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One scope's enlistments in held local transactions, which end in reverse order. Thread-safe. */
final class HeldEnlistments {

    private final Deque<HeldEnlistment> enlistments = new ArrayDeque<>();

    synchronized void add(HeldEnlistment enlistment) {
        enlistments.addLast(enlistment);
    }

    List<HeldEnlistment.VoteResult> prepareAll() {
        List<HeldEnlistment.VoteResult> votes = new ArrayList<>();
        for (HeldEnlistment last = pollLast(); last != null; last = pollLast()) {
            votes.add(last.vote());
        }
        return votes;
    }

    void endAll(HeldEnlistment.Outcome result) {
        for (HeldEnlistment last = pollLast(); last != null; last = pollLast()) {
            last.end(result);
        }
    }

    private synchronized @Nullable HeldEnlistment pollLast() {
        return enlistments.pollLast();
    }
}
