package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * What is outstanding in the state, read a part at a time: a million transactions take many seconds, and no other would be delivered
 * meanwhile. The newest come first, as their callers still wait. What is decided while it reads may be missing: its effect tells of that.
 * Pure but for its own fields; not thread-safe.
 */
final class Inheritance {

    /** Transactions in a part: milliseconds of work. */
    static final int PART = 256;

    private @Nullable TransactionId oldestRead;
    private boolean isRead;

    /** The deliveries of the next part as that state has them, oldest transaction first. */
    List<Delivery> next(CoordinatorState state) {
        NavigableSet<TransactionId> all = state.table().unfinished();
        Iterator<TransactionId> unread =
                (oldestRead == null ? all : all.headSet(oldestRead, false)).descendingIterator();
        Deque<TransactionId> part = new ArrayDeque<>();
        while (part.size() < PART && unread.hasNext()) {
            part.addFirst(unread.next());
        }
        oldestRead = part.isEmpty() ? oldestRead : part.getFirst();
        isRead = !unread.hasNext();
        List<Delivery> deliveries = new ArrayList<>();
        for (TransactionId id : part) {
            if (state.table().find(id) instanceof Undelivered undelivered) {
                deliveries.addAll(undelivered.deliveries());
            }
        }
        return deliveries;
    }

    /** Whether the last part has been read. */
    boolean isRead() {
        return isRead;
    }
}
