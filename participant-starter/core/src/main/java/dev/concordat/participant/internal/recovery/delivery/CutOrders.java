package dev.concordat.participant.internal.recovery.delivery;

import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.protocol.CutOrder;

/** Executes the orders that belong to a cut instead of a branch. An instance receives them only if it has this. Thread-safe. */
public interface CutOrders {

    /** Called after each renewal of a lease, before the polls begin or continue. */
    void start();

    /** Executes an order of the cluster, and sends it the result. */
    void execute(Cluster cluster, String action, CutOrder order);
}
