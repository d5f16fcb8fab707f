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
public final class TransactionAdmission {

    private final int maxUnfinished;
    private final NodeVitals vitals;
    private final AdmissionLimiter limiter;

    /**
     * Creates the admission check of a node.
     *
     * @param maxUnfinished the number of in-flight transactions at which new ones are rejected
     */
    public TransactionAdmission(int maxUnfinished, NodeVitals vitals, AdmissionLimiter limiter) {
        this.maxUnfinished = maxUnfinished;
        this.vitals = vitals;
        this.limiter = limiter;
    }

    AdmissionLimiter limiter() {
        return limiter;
    }

    /**
     * Checks that a transaction may begin or continue.
     *
     * @param localState the state applied on this node
     * @throws OverloadedException if too many transactions are in flight
     * @throws InsufficientSpaceException if memory is low. Only the leader checks for a full disk, because other nodes may have
     *     space
     */
    void admit(TransactionId id, CoordinatorState localState) {
        NodeVitals.@Nullable Heap heap = vitals.heap();
        admit(id, localState, heap != null && heap.low() ? heap : null);
    }

    /**
     * Checks that a possibly unknown transaction may be aborted. An abort frees locks and prepared slots and retains
     * almost no memory, so it may use half of the memory reserve.
     *
     * @throws OverloadedException if too many transactions are in flight
     * @throws InsufficientSpaceException if less than half of the reserve is free
     */
    void admitAbort(TransactionId id, CoordinatorState localState) {
        admit(id, localState, heapIfReserveIsHalfUsed());
    }

    /**
     * Checks that an instance may register. Renewals and a participant's only running instance always may, because they
     * finish transactions.
     *
     * @throws InsufficientSpaceException if less than half of the memory reserve is free
     */
    void admit(Command.Register registration, CoordinatorState localState) {
        NodeVitals.@Nullable Heap heap = heapIfReserveIsHalfUsed();
        if (heap != null
                && localState.directory().find(registration.participant(), registration.instance()) == null
                && localState.directory().of(registration.participant()).stream()
                        .anyMatch(other -> other.isUp(localState.now()))) {
            throw new InsufficientSpaceException(heap.explanation());
        }
    }

    private NodeVitals.@Nullable Heap heapIfReserveIsHalfUsed() {
        NodeVitals.@Nullable Heap heap = vitals.heap();
        return heap != null && heap.isReserveHalfUsed() ? heap : null;
    }

    private void admit(TransactionId id, CoordinatorState localState, NodeVitals.@Nullable Heap lowHeap) {
        if (localState.table().find(id) != null) {
            return;
        }
        if (lowHeap != null) {
            throw new InsufficientSpaceException(lowHeap.explanation());
        }
        if (localState.table().unfinished().size() + localState.table().activeSagas() >= maxUnfinished) {
            throw new OverloadedException(maxUnfinished + " transactions are in flight");
        }
    }
}
