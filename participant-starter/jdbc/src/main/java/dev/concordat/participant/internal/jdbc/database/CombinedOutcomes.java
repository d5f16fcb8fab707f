package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Combines the outcomes of an order that went to all databases. An unreachable database has an empty outcome, which proves nothing (R6). */
final class CombinedOutcomes {

    private static final String UNREACHABLE = "a database that may contain this branch is unreachable";

    private CombinedOutcomes() {}

    /** Returns the vote of a database that has the branch, or a refusal if all refused. Otherwise throws, which implies no vote. */
    static VoteOutcome vote(List<Optional<VoteOutcome>> outcomes) {
        return findLast(outcomes, outcome -> outcome.vote() != Vote.REFUSED).orElseGet(() -> {
            if (outcomes.contains(Optional.empty())) {
                throw new IllegalStateException(UNREACHABLE);
            }
            return VoteOutcome.refused("not prepared in any database");
        });
    }

    /** Returns {@code done} only if every database did. */
    static RollbackOutcome rollback(List<Optional<RollbackOutcome>> outcomes) {
        return findLast(outcomes, outcome -> outcome.result() != AbortResult.DONE)
                .orElse(
                        outcomes.contains(Optional.empty())
                                ? RollbackOutcome.retry(UNREACHABLE)
                                : RollbackOutcome.done());
    }

    private static <T> Optional<T> findLast(List<Optional<T>> outcomes, Predicate<T> condition) {
        return outcomes.stream().flatMap(Optional::stream).filter(condition).reduce((earlier, later) -> later);
    }
}
