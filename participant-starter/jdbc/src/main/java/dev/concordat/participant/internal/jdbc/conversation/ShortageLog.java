package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names the oldest holders when a database's places have run out, at a limited rate. */
final class ShortageLog {

    /** A shorter wait is normal under load. */
    static final Duration NOTABLE_WAIT = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(ShortageLog.class);
    private static final int MAX_NAMED = 5;

    private final WarnOnce rate = new WarnOnce(Duration.ofSeconds(30));

    void warn(HeldPlaces places, int waiting, Optional<String> databaseProblem) {
        if (!rate.tryAcquire()) {
            return;
        }
        if (databaseProblem.isPresent()) {
            LOG.warn(
                    "Transactions wait for a connection, because others wait for the database, open={}, waiting={}, problem={}",
                    places.size(),
                    waiting,
                    databaseProblem.get());
        } else {
            LOG.warn(
                    "Transactions wait for a connection, because others hold all places. Find out what the oldest are waiting"
                            + " for, or raise the pool size, open={}, waiting={}, oldest={}",
                    places.size(),
                    waiting,
                    places.scopes().stream()
                            .limit(MAX_NAMED)
                            .map(ShortageLog::describe)
                            .toList());
        }
    }

    private static String describe(BranchScope scope) {
        return scope.transaction() + " (" + scope.begunBy() + ", " + scope.age().toMillis() + " ms)";
    }
}
