package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.Store;
import java.util.stream.Stream;

/** An operation of the ticket shop. */
enum TicketOperation {
    SELL,
    /** A method with a local {@code REQUIRES_NEW}. */
    GIVE_AWAY,
    /** Changes a loaded entity, runs further steps, and saves it. */
    PAY,
    /** A row and a message in the second database. */
    INVOICE,
    /** A try that saves its argument and sends a message. */
    RESERVE,
    /** Such a try that fails. */
    RESERVE_SOLD_OUT,
    /** A try that calls {@link #INVOICE}. */
    RESERVE_WITH_INVOICE,
    /** A try in the second database that returns its entity. */
    AUTHORIZE,
    /** An external try. */
    CHARGE,
    CREDIT_UNDER_TRANSACTION_LOCK,
    TRY_UNDER_TRANSACTION_LOCK,
    CREDIT_UNDER_REGISTRY_LOCK;

    /** Returns the database of the operation's own row. */
    Store store() {
        return this == INVOICE || this == AUTHORIZE || this == CHARGE ? Store.SECOND : Store.DEFAULT;
    }

    /** Returns the operations that were part of the run's commit. */
    static Stream<TicketOperation> committedIn(Probe.Run run) {
        History history = run.history();
        return history.units().stream()
                .filter(unit -> run.returned()
                        && EnclosingUnits.of(unit).units().stream()
                                .allMatch(each -> history.ended().getOrDefault(each.number(), false)))
                .flatMap(unit ->
                        Stream.of(values()).filter(operation -> operation.name().equals(unit.what())));
    }
}
