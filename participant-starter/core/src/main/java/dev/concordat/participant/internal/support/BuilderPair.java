package dev.concordat.participant.internal.support;

/**
 * The builders of the two clients behind one of the application's. Each is used once, {@code configured} first.
 *
 * @param configured builds the client for calls outside global transactions
 * @param transactional builds the client for the calls of global transactions, which shares the other one's cookies
 */
public record BuilderPair<B>(B configured, B transactional) {

    /**
     * Replaces a client's default limit on connections. A call that waits for a locked row keeps its connection, so the limit must
     * exceed the number of concurrent transactions, or the lock's holder cannot make its next call.
     */
    public static final int MAX_CONNECTIONS = 10_000;

    /** Whether the clients differ in more than their redirects. */
    public boolean differs() {
        return !configured.equals(transactional);
    }
}
