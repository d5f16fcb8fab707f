package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides the steps that resolve one request's inquiries about in-doubt branches. It uses a linearizable read, and log
 * entries for transactions unknown to that state (protocol.md: Asking). Abort is never returned on the basis of one
 * node's local state alone.
 *
 * <p>Each method takes the result of a step and returns the next step. Pure except for its own fields, and not
 * thread-safe.
 */
final class InquiryPlan {

    /** The next action for the runner. A failed step ends the request. */
    sealed interface Step {

        /** Perform a linearizable read, then call {@link #onRead}. */
        record Read() implements Step {}

        /** Advance log time to the wall clock, then call {@link #onApplied}. */
        record Apply(Command command) implements Step {}

        /** Propose these commands together, so that they share a flush, then call {@link #onReplies}. */
        record Propose(List<Command> commands) implements Step {}

        /** Finished: return these outcomes, which are in the order of the inquiries. */
        record Respond(List<Outcome> outcomes) implements Step {}
    }

    private final List<BranchInquiry> inquiries;
    private final Function<TransactionId, @Nullable Origin> origins;
    private final List<Optional<Outcome>> knownOutcomes = new ArrayList<>();
    private boolean timeAdvanced;

    InquiryPlan(List<BranchInquiry> inquiries) {
        this(inquiries, transaction -> null);
    }

    /** {@code origins} supplies the origin of a transaction that an inquiry aborts. */
    InquiryPlan(List<BranchInquiry> inquiries, Function<TransactionId, @Nullable Origin> origins) {
        this.origins = origins;
        this.inquiries = List.copyOf(inquiries);
    }

    Step start() {
        return new Step.Read();
    }

    /**
     * Handles the result of a read.
     *
     * @param wallMillis this node's clock
     */
    Step onRead(CoordinatorState state, long wallMillis) {
        if (!timeAdvanced && InquiryChecks.needsTimeAdvance(state, inquiries, wallMillis)) {
            timeAdvanced = true;
            return new Step.Apply(new Command.AdvanceTime());
        }
        List<Command> commands = new ArrayList<>();
        for (BranchInquiry inquiry : inquiries) {
            if (InquiryChecks.needsEntry(state, inquiry)) {
                commands.add(new Command.InquireExpired(
                        inquiry.transaction(), inquiry.branch(), origins.apply(inquiry.transaction())));
                knownOutcomes.add(Optional.empty());
            } else {
                knownOutcomes.add(Optional.of(InquiryChecks.outcome(state, inquiry)));
            }
        }
        return commands.isEmpty() ? onReplies(List.of()) : new Step.Propose(commands);
    }

    /** Reads the state again, now that log time has been advanced. */
    Step onApplied() {
        return new Step.Read();
    }

    /**
     * Handles the results of the proposals. A participant whose inquiry could not be decided simply inquires again.
     *
     * @param replies the replies in the order of the commands; empty for a command that failed
     */
    Step onReplies(List<Optional<Reply>> replies) {
        Iterator<Optional<Reply>> replyIterator = replies.iterator();
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < knownOutcomes.size(); i++) {
            BranchInquiry inquiry = inquiries.get(i);
            outcomes.add(knownOutcomes.get(i).orElseGet(() -> outcomeOf(inquiry, replyIterator.next())));
        }
        return new Step.Respond(outcomes);
    }

    /**
     * Turns commit into pending if the inquiry names a participant, because the entry does not. A concurrent commit may
     * contain another participant's branch of that id, so the next inquiry gets the outcome from the state.
     */
    private static Outcome outcomeOf(BranchInquiry inquiry, Optional<Reply> reply) {
        Outcome outcome = reply.orElse(null) instanceof Reply.InquiryOutcome found ? found.outcome() : Outcome.PENDING;
        return outcome == Outcome.COMMIT && inquiry.participant() != null ? Outcome.PENDING : outcome;
    }
}
