package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.log.NodeVitals;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * Turns new transactions away while this node is full. What has begun is never turned away, nor is whoever asks again.
 * Thread-safe.
 */
public final class Admission {

    private final int mostUnfinished;
    private final NodeVitals vitals;
    private final AdmissionLimiter workload;

    /** @param mostUnfinished transactions under way, beyond which new ones are turned away */
    public Admission(int mostUnfinished, NodeVitals vitals, AdmissionLimiter workload) {
        this.mostUnfinished = mostUnfinished;
        this.vitals = vitals;
        this.workload = workload;
    }

    AdmissionLimiter workload() {
        return workload;
    }

    /**
     * Lets a transaction begin or go on.
     *
     * @param own this node's own state
     * @throws OverloadedException if too many are under way
     * @throws NoRoomException if memory is short. A full disk is judged by the leader alone, as the others may have room
     */
    void admit(TransactionId id, CoordinatorState own) {
        NodeVitals.@Nullable Heap heap = vitals.heap();
        admit(id, own, heap != null && heap.low() ? heap : null);
    }

    /**
     * Lets a transaction be aborted that may never have begun. That frees locks and prepared slots, and hardly any memory is
     * kept of it: so half of what is kept free may be used for it.
     *
     * @throws OverloadedException if too many are under way
     * @throws NoRoomException if memory is shorter than that
     */
    void admitAbort(TransactionId id, CoordinatorState own) {
        NodeVitals.@Nullable Heap heap = vitals.heap();
        boolean isHalfUsed = heap != null && heap.low() && heap.freeBytes() < heap.floorBytes() / 2;
        admit(id, own, isHalfUsed ? heap : null);
    }

    private void admit(TransactionId id, CoordinatorState own, NodeVitals.@Nullable Heap tooLow) {
        if (own.table().find(id) != null) {
            return;
        }
        if (tooLow != null) {
            throw new NoRoomException(tooLow.explanation());
        }
        if (own.table().unfinished().size() >= mostUnfinished) {
            throw new OverloadedException(mostUnfinished + " transactions are in flight");
        }
    }
}
