package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.context.PartialCopy;
import dev.concordat.participant.internal.context.RecentRead;
import dev.concordat.participant.internal.guard.StrictMode;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/** Rejects a {@link PartialCopy}. Outside strict mode, one that may be intended is logged once a day. Thread-safe. */
final class PartialCopyGuard {

    private static final Logger LOG = LoggerFactory.getLogger(PartialCopyGuard.class);
    private static final String REMEDY =
            "Use the with methods, or construct another operation with its own name and List.copyOf(...) of the lists";

    private final StrictMode mode;
    private final ExpiringCache<String, Boolean> warned =
            new ExpiringCache<>(100, Duration.ofDays(1), System::nanoTime);

    PartialCopyGuard(StrictMode mode) {
        this.mode = mode;
    }

    void check(GlobalTransactionOptions options) {
        // Reads before a transaction say nothing about options that are constructed after it.
        var unused = RecentRead.take();
        if (!(options.locks() instanceof PartialCopy copy)
                || copy.droppedOptions().isEmpty()) {
            return;
        }
        List<String> dropped = copy.droppedOptions();
        if (mode.strict() || !copy.mayBeAnotherOperation()) {
            throw new IllegalTransactionStateException(
                    "A partial copy of GlobalTransactionOptions has lost " + dropped + ". " + REMEDY);
        }
        if (warned.putIfAbsent(options.name() + dropped, true)) {
            LOG.warn(
                    "A partial copy of GlobalTransactionOptions has lost options. " + REMEDY + ", name={}, dropped={}",
                    options.name(),
                    dropped);
        }
    }
}
