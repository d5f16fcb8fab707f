package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a hint when a call uses a database in which an earlier call of the same transaction has prepared work, which the
 * later call cannot see. Logs once per pair of methods, and knows only the branches that this instance prepared.
 * Thread-safe.
 */
final class EarlierCalls {

    private static final Logger LOG = LoggerFactory.getLogger(EarlierCalls.class);
    private static final int MAX_TRANSACTIONS = 10_000;
    private static final int MAX_PAIRS = 1_000;
    private static final Duration KEPT = Duration.ofMinutes(10);
    private static final Duration TOLD = Duration.ofDays(1);

    private record Pair(String earlier, String later) {}

    private final ExpiringCache<TransactionId, String> prepared;
    private final ExpiringCache<Pair, Boolean> told;

    EarlierCalls(LongSupplier nanos) {
        this.prepared = new ExpiringCache<>(MAX_TRANSACTIONS, KEPT, nanos);
        this.told = new ExpiringCache<>(MAX_PAIRS, TOLD, nanos);
    }

    /** Records that this method's local transaction was prepared; returns true if a hint was logged. */
    boolean prepared(TransactionId transaction, String method) {
        String earlier = prepared.get(transaction).orElse(null);
        prepared.put(transaction, method);
        if (earlier == null || !told.putIfNew(new Pair(earlier, method), true)) {
            return false;
        }
        LOG.info(
                "Two consecutive calls of a global transaction used the same database. The"
                        + " later call could neither see nor change the prepared writes of the"
                        + " earlier one. If it needs to, begin the transaction with prepare ="
                        + " ON_REQUEST (concordat.prepare=on-request), earlier={}, later={}",
                earlier,
                method);
        return true;
    }
}
