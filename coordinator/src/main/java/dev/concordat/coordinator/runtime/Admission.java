package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * Rejects new transactions while this node is at capacity. Requests for a known transaction, including retries, are
 * never rejected. Thread-safe.
 */
public final class Admission {

    private final int mostUnfinished;
    private final NodeVitals vitals;
    private final AdmissionLimiter workload;

    /**
     * Creates the admission check of a node.
     *
     * @param mostUnfinished the number of in-flight transactions at which new ones are rejected
     */
    public Admission(int mostUnfinished, NodeVitals vitals, AdmissionLimiter workload) {
        this.mostUnfinished = mostUnfinished;
        this.vitals = vitals;
        this.workload = workload;
    }

    AdmissionLimiter workload() {
        return workload;
    }

    /**
     * Checks that a transaction may begin or continue.
     *
     * @param own the state applied on this node
     * @throws OverloadedException if too many transactions are in flight
     * @throws NoRoomException if memory is low. Only the leader checks for a full disk, because other nodes may have
     *     space
     */
    void admit(TransactionId id, CoordinatorState own) {
        NodeVitals.@Nullable Heap heap = vitals.heap();
        admit(id, own, heap != null && heap.low() ? heap : null);
    }

    /**
     * Checks that a possibly unknown transaction may be aborted. An abort frees locks and prepared slots and retains
     * almost no memory, so it may use half of the memory reserve.
     *
     * @throws OverloadedException if too many transactions are in flight
     * @throws NoRoomException if less than half of the reserve is free
     */
    void admitAbort(TransactionId id, CoordinatorState own) {
        admit(id, own, heapIfReserveIsHalfUsed());
    }

    /**
     * Checks that an instance may register. Renewals and a participant's only running instance always may, because they
     * finish transactions.
     *
     * @throws NoRoomException if less than half of the memory reserve is free
     */
    void admit(Command.Register registration, CoordinatorState own) {
        NodeVitals.@Nullable Heap heap = heapIfReserveIsHalfUsed();
        if (heap != null
                && own.directory().find(registration.participant(), registration.instance()) == null
                && own.directory().of(registration.participant()).stream().anyMatch(other -> other.isUp(own.now()))) {
            throw new NoRoomException(heap.explanation());
        }
    }

    private NodeVitals.@Nullable Heap heapIfReserveIsHalfUsed() {
        NodeVitals.@Nullable Heap heap = vitals.heap();
        return heap != null && heap.low() && heap.freeBytes() < heap.floorBytes() / 2 ? heap : null;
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
