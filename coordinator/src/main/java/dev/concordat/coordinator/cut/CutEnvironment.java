package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.CutOrder;

/** The I/O and randomness of a {@link CutScheduler}. No method blocks. */
interface CutEnvironment {

    String cluster();

    /** Returns a random id of at least 12 letters, digits and hyphens. */
    String newId();

    /** Returns the applied state. The gate calls this on any thread. */
    CoordinatorState applied();

    CutOrders.Consent consentOf(String address);

    /** Sends an order, which may be lost, late or duplicated. */
    void send(String address, String action, CutOrder order);

    void releaseDelayedDeliveries();

    /** Starts a linearizable read. If it succeeds, the callback runs on the scheduler's thread before a later step. */
    void read(Runnable onSuccess);

    void recordPause(long millis);
}
