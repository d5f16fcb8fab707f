package dev.concordat.participant.internal.jdbc.branch;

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
final class RepeatedCallHint {

    private static final Logger LOG = LoggerFactory.getLogger(RepeatedCallHint.class);
    private static final int MAX_TRANSACTIONS = 10_000;
    private static final int MAX_PAIRS = 1_000;
    private static final Duration RETENTION = Duration.ofMinutes(10);
    private static final Duration LOG_INTERVAL = Duration.ofDays(1);

    private record Pair(String earlier, String later) {}

    private final ExpiringCache<TransactionId, String> prepared;
    private final ExpiringCache<Pair, Boolean> logged;

    RepeatedCallHint(LongSupplier nanos) {
        this.prepared = new ExpiringCache<>(MAX_TRANSACTIONS, RETENTION, nanos);
        this.logged = new ExpiringCache<>(MAX_PAIRS, LOG_INTERVAL, nanos);
    }

    /** Whether the transaction has prepared work here before. */
    boolean isRepeated(TransactionId transaction) {
        return prepared.get(transaction).isPresent();
    }

    /** Records that this method's local transaction was prepared; returns true if a hint was logged. */
    boolean recordPrepared(TransactionId transaction, String method) {
        String earlier = prepared.get(transaction).orElse(null);
        prepared.put(transaction, method);
        if (earlier == null || !logged.putIfAbsent(new Pair(earlier, method), true)) {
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
