package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.detection.ConstructorUse;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.transaction.guard.StrictMode;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Reports all options that came from a public constructor, because a copy that lost its idempotency key can have the
 * same arguments as new options. A recognized copy that lacks an option always fails. Released programs need the
 * constructors, so outside strict mode any other use is logged. Nothing identifies an operation reliably, so repeats
 * are logged too, up to a rate limit per call path. Thread-safe.
 */
final class ConstructedOptionsGuard {

    private static final Logger LOG = LoggerFactory.getLogger(ConstructedOptionsGuard.class);
    private static final String RISK =
            "A copy can lose its idempotency key, saga or snapshot, and another operation can inherit them. ";
    private static final String REMEDY = "Use the with methods: on GlobalTransactionOptions.DEFAULTS for another"
            + " operation or a joining call, and on the original for a copy. Do not deserialize options";
    private static final int WARNINGS_PER_MINUTE = 10;

    private final StrictMode mode;
    private final CallSites callSites;
    private final ExpiringCache<String, AtomicInteger> usesByPath;

    ConstructedOptionsGuard(StrictMode mode, CallSites callSites, LongSupplier nanos) {
        this.usesByPath = new ExpiringCache<>(1000, Duration.ofMinutes(1), nanos);
        this.mode = mode;
        this.callSites = callSites;
    }

    void check(GlobalTransactionOptions options) {
        ConstructorUse use = ConstructorUse.of(options);
        if (use == null) {
            return;
        }
        if (!use.dropped().isEmpty()) {
            throw rejection("A copy of GlobalTransactionOptions has lost " + use.dropped() + ". ", use);
        }
        mode.warnOrFail(
                () -> warn(options, use),
                () -> rejection(
                        "Strict mode rejects GlobalTransactionOptions that came from a constructor. " + RISK, use));
    }

    private static IllegalTransactionStateException rejection(String reason, ConstructorUse use) {
        return new IllegalTransactionStateException(reason + REMEDY + ". Constructed at " + use.callPath());
    }

    private void warn(GlobalTransactionOptions options, ConstructorUse use) {
        // Spring deserializes a request body before it calls the controller, so the constructor's path is not enough.
        String executedAt = callSites.path();
        int uses = usesByPath
                .getOrLoad(executedAt + use.callPath(), AtomicInteger::new)
                .incrementAndGet();
        if (uses <= WARNINGS_PER_MINUTE) {
            LOG.warn(
                    "GlobalTransactionOptions came from a constructor. " + Recommended.STRICT + " rejects them. " + RISK
                            + REMEDY + ", name={}, omittingMoreThisMinute={}, executedAt={}, constructedAt={}",
                    options.name(),
                    uses == WARNINGS_PER_MINUTE,
                    executedAt,
                    use.callPath());
        }
    }
}
