package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;

/**
 * A side effect of applying an entry, to be executed outside the state machine. Every replica computes the same
 * effects, but only the leader executes deliveries.
 */
public sealed interface Effect {

    /** A decision was made and has to be delivered. */
    record Deliver(Delivery delivery) implements Effect {}

    /** An operator requested a retry: deliver immediately, ignoring the back-off. */
    record DeliverNow(Delivery delivery) implements Effect {}

    /** Every branch of the transaction has ended. */
    record Completed(Finished transaction) implements Effect {}

    /** The origin of a transaction arrived after its completion. */
    record OriginAdded(Finished transaction) implements Effect {}

    /** The transaction was removed from the state after its retention. */
    record Forgotten(TransactionId transaction) implements Effect {}

    /** A participant has become unreachable for the leader. */
    record ParticipantUnreachable(ParticipantName participant, Outage outage) implements Effect {}

    /** A participant is reachable again, which ends its outage. */
    record ParticipantReachable(ParticipantName participant, Outage outage) implements Effect {}

    /** An operator performed an action at this log time. For listeners that record such actions. */
    record OperatorActed(LogTime at, Command.OfOperator command) implements Effect {}

    /** An instance started, came back or changed its address: deliver to its participant immediately. */
    record InstanceUp(ParticipantName participant, String address) implements Effect {}
}
