package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.context.ConstructorUse;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.guard.StrictMode;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Reports all options that came from a public constructor, because a copy that lost its idempotency key can have the
 * same arguments as new options. A certain loss always fails. Released programs need the constructors, so outside
 * strict mode any other use is logged, once a day per call site. Thread-safe.
 */
final class ConstructedOptionsGuard {

    private static final Logger LOG = LoggerFactory.getLogger(ConstructedOptionsGuard.class);
    private static final String RISK = "GlobalTransactionOptions came from a constructor, which can drop the"
            + " idempotency key, saga, snapshot and other options of a copy. ";
    private static final String REMEDY =
            "Call the with methods on the original, or on GlobalTransactionOptions.DEFAULTS for new options";

    private final StrictMode mode;
    private final ExpiringCache<String, Boolean> warned =
            new ExpiringCache<>(1000, Duration.ofDays(1), System::nanoTime);

    ConstructedOptionsGuard(StrictMode mode) {
        this.mode = mode;
    }

    void check(GlobalTransactionOptions options) {
        ConstructorUse use = options.snapshot() instanceof ConstructorUse.Source source
                ? source.constructorUse()
                : ConstructorUse.NONE;
        String site = use.callSite();
        if (site == null) {
            return;
        }
        if (!use.dropped().isEmpty()) {
            throw new IllegalTransactionStateException(
                    "The copy of GlobalTransactionOptions at " + site + " has lost " + use.dropped() + ". " + REMEDY);
        }
        mode.warnOrFail(
                () -> warn(options, site),
                () -> new IllegalTransactionStateException(
                        RISK + "Strict mode rejects the call at " + site + ". " + REMEDY));
    }

    private void warn(GlobalTransactionOptions options, String site) {
        if (warned.putIfAbsent(site, true)) {
            LOG.warn(RISK + REMEDY + ", name={}, callSite={}", options.name(), site);
        }
    }
}
