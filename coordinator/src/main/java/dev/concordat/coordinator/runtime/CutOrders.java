package dev.concordat.coordinator.runtime;

import dev.concordat.protocol.CutOrder;

/** Sends the orders of cuts to the instances that poll this leader. Thread-safe. */
public interface CutOrders {

    /** What an instance's latest poll showed. */
    enum Consent {
        GIVEN,
        WITHHELD,
        NOT_POLLING
    }

    /** Returns whether the instance at this channel address accepts such orders. */
    Consent consentOf(String address);

    /** Blocks until the instance has reported the order, or for a few seconds. Delivery is not promised. */
    void send(String address, String action, CutOrder order) throws InterruptedException;
}
