package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import java.util.ArrayList;
import java.util.List;

/** The units of work of one held transaction whose callbacks wait for its outcome. Thread-safe. */
final class HeldCallbacks {

    private final DeferredCallbacks callbacks;
    private final List<BranchKey> deferred = new ArrayList<>();

    HeldCallbacks(DeferredCallbacks callbacks) {
        this.callbacks = callbacks;
    }

    void defer(BranchKey work) {
        callbacks.defer(work);
        synchronized (this) {
            deferred.add(work);
        }
    }

    /** Reports a rollback to the callbacks of all work after the first {@code count} units, and forgets that work. */
    void rollBackTo(int count) {
        List<BranchKey> undone;
        synchronized (this) {
            List<BranchKey> tail = deferred.subList(Math.min(count, deferred.size()), deferred.size());
            undone = List.copyOf(tail);
            tail.clear();
        }
        undone.forEach(work -> callbacks.fire(work, false));
    }

    synchronized int count() {
        return deferred.size();
    }

    synchronized List<BranchKey> keys() {
        return List.copyOf(deferred);
    }
}
