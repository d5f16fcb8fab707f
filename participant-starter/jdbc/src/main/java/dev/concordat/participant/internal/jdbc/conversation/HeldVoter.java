package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.branch.BranchPreparer;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.FailureSummary;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.support.LogRate;
import dev.concordat.participant.internal.transaction.branch.Conversation.VoteAction;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.Vote;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the vote of one held transaction, and keeps why it has failed. Thread-safe. */
final class HeldVoter {

    private static final Logger LOG = LoggerFactory.getLogger(HeldVoter.class);
    private static final LogRate REFUSAL_LINES =
            new LogRate(count -> LOG.info("More branches refused their vote than were logged, leftOut={}", count));

    private final BranchTransaction transaction;
    private final HeldConnection heldConnection;
    private final HeldVariables variables;
    private volatile @Nullable String voteFailure;

    HeldVoter(BranchTransaction transaction, HeldConnection heldConnection, HeldVariables variables) {
        this.transaction = transaction;
        this.heldConnection = heldConnection;
        this.variables = variables;
    }

    /** Prepares or rolls back the transaction, and releases its connection. {@code outcome} completes a vote that is no refusal. */
    VoteOutcome execute(VoteAction action, Supplier<Duration> timeLeft, Function<Vote, VoteOutcome> outcome) {
        if (action instanceof VoteAction.RollBack refusal) {
            heldConnection.rollBack();
            return new VoteOutcome(Vote.REFUSED, refusal.reason());
        }
        heldConnection.lock();
        try {
            try (NetworkTimeouts.Limit limit = NetworkTimeouts.lower(heldConnection.connection(), Wait.STATUS)) {
                variables.beforeVote();
            }
            BranchPreparer.Result result = transaction.vote(heldConnection.connection(), timeLeft.get());
            if (result.vote() == Vote.PREPARED && transaction.driver().state() == DriverView.State.IDLE) {
                heldConnection.borrowed().markIdle();
            }
            heldConnection.release();
            return result.vote() == Vote.REFUSED
                    ? refuse("it could not be prepared: ", result.failure())
                    : outcome.apply(result.vote());
        } catch (SQLException e) {
            heldConnection.rollBack();
            return refuse("its settings could not be restored: ", e);
        } finally {
            heldConnection.unlock();
        }
    }

    private VoteOutcome refuse(String problem, @Nullable Exception failure) {
        voteFailure = problem + SqlStates.describe(failure);
        return VoteOutcome.refused(problem + FailureSummary.ofVote(failure));
    }

    Optional<String> failure() {
        return Optional.ofNullable(voteFailure);
    }

    void logFailure() {
        if (voteFailure != null && REFUSAL_LINES.tryAcquire()) {
            LOG.info(
                    "A branch refused its vote, transaction={}, branch={}, problem={}",
                    transaction.key().transaction(),
                    transaction.key().branch(),
                    voteFailure);
        }
    }
}
