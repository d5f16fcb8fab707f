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
 * Reads the outstanding deliveries from the state in chunks, because reading a million transactions at once would block
 * all delivery for many seconds. The newest come first, since their clients are still waiting. A transaction decided
 * during the scan may be missed, but its effect triggers its delivery. Pure except for its own fields; not thread-safe.
 */
final class BacklogScan {

    /** Transactions per chunk, which takes milliseconds to process. */
    static final int CHUNK_SIZE = 256;

    private @Nullable TransactionId oldestRead;
    private boolean isComplete;

    /** Returns the next chunk's deliveries from the given state, oldest transaction first. */
    List<Delivery> next(CoordinatorState state) {
        NavigableSet<TransactionId> all = state.table().unfinished();
        Iterator<TransactionId> unread =
                (oldestRead == null ? all : all.headSet(oldestRead, false)).descendingIterator();
        Deque<TransactionId> chunk = new ArrayDeque<>();
        while (chunk.size() < CHUNK_SIZE && unread.hasNext()) {
            chunk.addFirst(unread.next());
        }
        oldestRead = chunk.isEmpty() ? oldestRead : chunk.getFirst();
        isComplete = !unread.hasNext();
        List<Delivery> deliveries = new ArrayList<>();
        for (TransactionId id : chunk) {
            Undelivered undelivered = Undelivered.partOf(state.table().find(id));
            if (undelivered != null) {
                deliveries.addAll(undelivered.deliveries());
            }
        }
        return deliveries;
    }

    /** Whether the last chunk has been read. */
    boolean isComplete() {
        return isComplete;
    }
}
