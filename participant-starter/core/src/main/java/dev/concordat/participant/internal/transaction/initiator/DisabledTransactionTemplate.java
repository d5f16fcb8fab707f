package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.demarcation.OptionRules;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * The template for {@code concordat.enabled=false}. It runs the callback without a global transaction, so each local
 * transaction commits independently. Thread-safe.
 */
public final class DisabledTransactionTemplate implements GlobalTransactionTemplate {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(DisabledTransactionTemplate.class);

    private final WarnOnce warnedOfKeys = new WarnOnce();
    private final TransactionIds ids = new TransactionIds(Clock.systemUTC());

    @Override
    public <T extends @Nullable Object, E extends Throwable> T execute(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        if (options.idempotencyKey() != null && warnedOfKeys.tryAcquire()) {
            LOG.warn("Idempotency keys have no effect while the starter is disabled, so repeated calls run again");
        }
        if (OptionRules.excludesTransactions(options.propagation())) {
            return callback.execute(null);
        }
        return callback.execute(new Placeholder(
                Objects.requireNonNullElseGet(options.resume(), ids::next),
                Objects.requireNonNullElse(options.timeout(), DEFAULT_TIMEOUT)));
    }

    /** Gives an id to callbacks that rely on having a transaction. It never times out. */
    private record Placeholder(TransactionId id, Duration timeLeft) implements GlobalTransaction {

        @Override
        public TransactionId suspend() {
            return id;
        }

        @Override
        public boolean isRollbackOnly() {
            return false;
        }

        @Override
        public void setRollbackOnly(String reason) {
            throw new IllegalTransactionStateException(
                    "Cannot roll back (" + reason + "): with concordat.enabled=false"
                            + " each local transaction commits independently. Enable the starter, or use @ConcordatTest in tests");
        }
    }
}
