package dev.concordat.participant.internal.jdbc.conversation;

import org.jspecify.annotations.Nullable;

/**
 * How many transactions one database may hold open. The limit rises with the number of connections that a transaction
 * holds already. So those that hold the most can always finish, and no cycle of waits forms among three services.
 *
 * @param first the limit for a transaction that holds no connection
 * @param second the limit for a transaction that holds one
 * @param total the limit for all others
 * @param threads the size of the web server's thread pool, which limits the waiting transactions
 */
public record HeldLimits(int first, int second, int total, int threads) {

    /** The default thread pool size of Tomcat and Jetty. */
    public static final int DEFAULT_THREADS = 200;

    /** Returns the same limit for all transactions. */
    static HeldLimits fixed(int max, int threads) {
        return new HeldLimits(max, max, max, threads);
    }

    /**
     * Returns the limits for a pool. They always leave a connection for other requests, so a pool of one holds nothing.
     *
     * @param maxHeld the configured maximum, if any, which is kept exactly and therefore has no reserve
     */
    public static HeldLimits of(int poolSize, @Nullable Integer maxHeld, int threads) {
        if (maxHeld != null) {
            return fixed(Math.min(maxHeld, poolSize - 1), threads);
        }
        int first = poolSize / 2;
        int total = poolSize - Math.max(1, poolSize / 10);
        int last = total - first < 2 ? 0 : Math.max(1, (total - first) / 4);
        return new HeldLimits(first, total - last, total, threads);
    }

    int maxHeld(int connections) {
        return connections == 0 ? first : connections == 1 ? second : total;
    }

    /** Returns how many places beyond {@link #first} are kept for methods that hold fewer than that many: two in a pool of 10. */
    int spare() {
        return (second - first) * 2 / 3;
    }

    /** A waiting call occupies a thread, and the calls and votes that end a held transaction need one too. */
    int maxWaiting(int connections) {
        return total <= 0 ? 0 : Math.max(1, connections == 0 ? threads / 2 : threads * 5 / 8);
    }
}
