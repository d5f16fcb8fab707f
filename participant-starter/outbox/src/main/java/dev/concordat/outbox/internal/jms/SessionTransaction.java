package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.capture.BrokerTransaction;
import dev.concordat.outbox.internal.capture.Outbox;

/** The transaction of a transacted session, which a new one follows after each commit or rollback. Not thread-safe. */
final class SessionTransaction {

    private final Outbox outbox;
    private BrokerTransaction current;

    SessionTransaction(Outbox outbox) {
        this.outbox = outbox;
        current = outbox.beginBrokerTransaction();
    }

    Message send(Outbox.Encoder encoder) {
        return current.send(encoder);
    }

    void end(boolean commit) {
        BrokerTransaction ending = current;
        current = outbox.beginBrokerTransaction();
        if (commit) {
            ending.commit();
        } else {
            ending.rollback();
        }
    }
}
