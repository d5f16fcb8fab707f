package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.context.CallSites;
import dev.concordat.participant.internal.context.ConstructorUse;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.guard.StrictMode;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Reports all options that came from a public constructor, because a copy that lost its idempotency key can have the
 * same arguments as new options. A certain loss always fails. Released programs need the constructors, so outside
 * strict mode any other use is logged, once a day per call path. Thread-safe.
 */
final class ConstructedOptionsGuard {

    private static final Logger LOG = LoggerFactory.getLogger(ConstructedOptionsGuard.class);
    private static final String RISK = "GlobalTransactionOptions came from a constructor, where a copy can lose its"
            + " idempotency key, saga or snapshot, and another operation can inherit them. ";
    private static final String REMEDY = "Build options from GlobalTransactionOptions.DEFAULTS with the with methods,"
            + " and call those on the original to copy it. Do not deserialize options";

    private final StrictMode mode;
    private final CallSites callSites = new CallSites(List.of());
    private final ExpiringCache<String, Boolean> warned =
            new ExpiringCache<>(1000, Duration.ofDays(1), System::nanoTime);

    ConstructedOptionsGuard(StrictMode mode) {
        this.mode = mode;
    }

    void check(GlobalTransactionOptions options) {
        ConstructorUse use = ConstructorUse.of(options);
        if (use == null) {
            return;
        }
        if (!use.dropped().isEmpty()) {
            throw rejection("A copy of GlobalTransactionOptions has lost " + use.dropped() + ". ", use);
        }
        mode.warnOrFail(() -> warn(options, use), () -> rejection(RISK + "Strict mode rejects them. ", use));
    }

    private static IllegalTransactionStateException rejection(String reason, ConstructorUse use) {
        return new IllegalTransactionStateException(reason + REMEDY + ". Constructed at " + use.callPath());
    }

    private void warn(GlobalTransactionOptions options, ConstructorUse use) {
        // A request body is constructed before the application is on the stack, so only its user identifies it.
        String paths = "executedAt=" + callSites.path() + ", constructedAt=" + use.callPath();
        if (warned.putIfAbsent(paths, true)) {
            LOG.warn(RISK + REMEDY + ", name={}, {}", options.name(), paths);
        }
    }
}
