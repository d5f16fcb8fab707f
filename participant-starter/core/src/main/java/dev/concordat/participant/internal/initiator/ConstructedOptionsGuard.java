package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.context.CallSites;
import dev.concordat.participant.internal.context.ConstructorUse;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.guard.StrictMode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Reports all options that came from a public constructor, because a copy that lost its idempotency key can have the
 * same arguments as new options. A certain loss always fails. Released programs need the constructors, so outside
 * strict mode any other use is logged, once a day per call path and name. Thread-safe.
 */
final class ConstructedOptionsGuard {

    private static final Logger LOG = LoggerFactory.getLogger(ConstructedOptionsGuard.class);
    private static final String RISK = "GlobalTransactionOptions came from a constructor, where a copy can lose its"
            + " idempotency key, saga or snapshot, and another operation can inherit them. ";
    private static final String REMEDY = "Use the with methods: on GlobalTransactionOptions.DEFAULTS for another"
            + " operation or a joining call, and on the original for a copy. Do not deserialize options";
    // Names may vary per request.
    private static final int MAX_NAMES_PER_PATH = 100;

    private final StrictMode mode;
    private final CallSites callSites;
    private final ExpiringCache<String, Set<String>> warned =
            new ExpiringCache<>(1000, Duration.ofDays(1), System::nanoTime);

    ConstructedOptionsGuard(StrictMode mode, CallSites callSites) {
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
        mode.warnOrFail(() -> warn(options, use), () -> rejection(RISK + "Strict mode rejects them. ", use));
    }

    private static IllegalTransactionStateException rejection(String reason, ConstructorUse use) {
        return new IllegalTransactionStateException(reason + REMEDY + ". Constructed at " + use.callPath());
    }

    private void warn(GlobalTransactionOptions options, ConstructorUse use) {
        // A request body is constructed before the application is on the stack, so only its user identifies it.
        String paths = "executedAt=" + callSites.path() + ", constructedAt=" + use.callPath();
        if (markLogged(paths, String.valueOf(options.name()))) {
            LOG.warn(RISK + REMEDY + ", name={}, {}", options.name(), paths);
        }
    }

    private synchronized boolean markLogged(String paths, String name) {
        Set<String> names = warned.getOrLoad(paths, HashSet::new);
        return names.size() < MAX_NAMES_PER_PATH && names.add(name);
    }
}
