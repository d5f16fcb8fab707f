package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.internal.support.LogRate;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.internal.Origin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one line for each abort, at a limited rate. Users set the level of this logger by its name. Thread-safe. */
final class AbortLog {

    private static final Logger LOG = LoggerFactory.getLogger("dev.concordat.aborts");
    private static final int MAX_CAUSE = 1_000;

    private final LogRate rate =
            new LogRate(count -> LOG.info("More global transactions aborted than were logged, leftOut={}", count));

    /** {@code thrown} is the exception of the initiator's method, if any. */
    void write(BranchScope scope, AbortCause cause, @Nullable Throwable thrown) {
        if (LOG.isInfoEnabled() && rate.tryAcquire()) {
            // An early abort reaches no coordinator, so only this line links it to its label.
            Origin origin = scope.recordedOrigin();
            String name = scope.begunBy().method()
                    + (origin == null || origin.label() == null ? "" : ", label=" + origin.label());
            String explanation = AbortCause.oneLine(scope.failures().explain(cause, thrown), MAX_CAUSE);
            if (Completion.of(scope).stream().anyMatch(Completion::isUndoneAlone)) {
                LOG.info(
                        "A turn of a saga failed, transaction={}, name={}, reason={}, cause={}",
                        scope.transaction(),
                        name,
                        cause.reason(),
                        explanation);
            } else {
                LOG.info(
                        "Global transaction aborted, transaction={}, name={}, reason={}, cause={}",
                        scope.transaction(),
                        name,
                        cause.reason(),
                        explanation);
            }
        }
    }
}
