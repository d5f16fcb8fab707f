package dev.concordat.participant.internal.support;

/** The ways to leave a global transaction, as messages advise them. */
public final class OptOut {

    /** For work on the transaction's own thread, where {@code outside(...)} is rejected while a local transaction is open. */
    public static final String METHOD = "a method with @GlobalTransactional(propagation = NOT_SUPPORTED)";

    private OptOut() {}
}
