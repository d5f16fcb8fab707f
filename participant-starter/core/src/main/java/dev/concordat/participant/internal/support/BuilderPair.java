package dev.concordat.participant.internal.support;

import java.util.function.BooleanSupplier;

/**
 * The builders of the two clients behind one of the application's. Each is used once, {@code configured} first.
 *
 * @param configured builds the client for calls outside global transactions
 * @param transactional builds the client for the calls of global transactions
 * @param sharesCookies whether that client will get the other one's cookies, which is known once the other one is built
 */
public record BuilderPair<B>(B configured, B transactional, BooleanSupplier sharesCookies) {

    /**
     * Replaces a client's default limit on connections. A call that waits for a locked row keeps its connection, so the limit must
     * exceed the number of concurrent transactions, or the lock's holder cannot make its next call.
     */
    public static final int MAX_CONNECTIONS = 10_000;

    public BuilderPair(B configured, B transactional) {
        this(configured, transactional, () -> true);
    }

    /** Whether transactions gain from a second client even if the first follows no redirects. */
    public boolean prefersSecondClient() {
        return !configured.equals(transactional) && sharesCookies.getAsBoolean();
    }
}
