package dev.concordat.protocol;

import java.time.Duration;

/**
 * The request header {@value #NAME}, with which a client announces that it commits all branches itself as soon as it
 * has the decision (contract.md 2). Its value is the client's poll channel or instance name.
 */
public final class FinishesHeader {

    /** Name of the header. */
    public static final String NAME = "Concordat-Finishes";

    /** The longest time for which the leader delays the orders of such a commit. */
    public static final Duration MAX_DELAY = Duration.ofMillis(100);

    private FinishesHeader() {}
}
