package dev.concordat.verification.services;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.IdempotencyKeyReusedException;
import dev.concordat.participant.ResultUnavailableException;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.UnstorableResultException;
import dev.concordat.verification.services.app.Request;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Setting;
import org.springframework.transaction.IllegalTransactionStateException;

/** The outcomes that the manual allows for a plan. Every refusal that the test accepts is here. */
record Manual(Service service, Plan plan) {

    /** Whether the outcome means that the work has committed. The test loses only decisions to commit. */
    boolean isCommit(Outcome outcome) {
        return outcome.returned() || outcome.threw(UnknownOutcomeException.class);
    }

    /** Whether the branches stay open until the commit. By default, those of sagas and consistent reads do not. */
    boolean isConversation() {
        return plan.has(Feature.CONVERSATION)
                || (!service.has(Setting.EARLY_PREPARE)
                        && !plan.has(Feature.SAGA)
                        && !plan.has(Feature.CONSISTENT_READ));
    }

    boolean allows(Outcome outcome) {
        return followsFromEnding(outcome) || isListedRefusal(outcome);
    }

    private boolean followsFromEnding(Outcome outcome) {
        boolean lostSnapshot = plan.has(Feature.CONSISTENT_READ) && outcome.threw(SnapshotUnavailableException.class);
        return switch (plan.ending()) {
            case RETURN -> outcome.returned();
            case UNCHECKED_EXCEPTION -> outcome.failure() instanceof Request.PlannedException;
            case CHECKED_EXCEPTION -> outcome.failure() instanceof Request.PlannedCheckedException;
            case RETRIED_CALL ->
                outcome.returned()
                        || (plan.has(Feature.SAGA)
                                && plan.steps().get(plan.lastCall()).action().isTry()
                                && outcome.threw(RuntimeException.class, "a call failed after its step"));
            case LOST_RESPONSE -> outcome.abortedAs("lost-call") || lostSnapshot;
            // A transaction that needs no coordinator does not meet these two faults.
            case LOST_DECISION -> outcome.returned() || outcome.threw(UnknownOutcomeException.class);
            case REFUSED_COMMIT -> outcome.returned() || outcome.abortedAs("requested");
            // The exception depends on the statement or call that is running at the deadline.
            case TIMEOUT -> !isCommit(outcome) || plan.has(Feature.CONSISTENT_READ);
            case STOP, KILL ->
                outcome.returned()
                        || lostSnapshot
                        || (isConversation()
                                && outcome.abortedAs("participant-unreachable", "prepare-timeout", "vote-refused"));
        };
    }

    private boolean isListedRefusal(Outcome outcome) {
        return (plan.threading() == Threading.COMMON_POOL
                        && outcome.threw(RuntimeException.class, "GlobalTransactionContext.wrap"))
                || (plan.has(Feature.KEY)
                        && plan.returnsEntity()
                        && service.usesJpa()
                        && outcome.threw(UnstorableResultException.class))
                || (plan.has(Option.OTHER_ISOLATION) && outcome.threw(Exception.class, "Declare the stronger level"))
                || (writesInConsistentRead()
                        && (outcome.threw(BranchRefusedException.class)
                                || outcome.threw(IllegalTransactionStateException.class)));
    }

    private boolean writesInConsistentRead() {
        return plan.has(Feature.CONSISTENT_READ)
                && (plan.has(Feature.LOCK)
                        || plan.has(Feature.KEY)
                        || plan.hasStep(step -> step.action().writes()));
    }

    /** Whether the repeat finds its key used. */
    boolean findsKeyUsed(Outcome first) {
        return plan.has(Feature.KEY) && isCommit(first) && plan.repeat() != Repeat.OVERLAPPING;
    }

    boolean repeatsStoredResult() {
        return plan.repeat() == Repeat.SAME;
    }

    boolean rejectsUsedKey(Outcome repeat) {
        return switch (plan.repeat()) {
            case OTHER_VALUE -> repeat.threw(IdempotencyKeyReusedException.class);
            case OTHER_BEAN -> repeat.threw(IllegalStateException.class, "key");
            default -> repeat.threw(ResultUnavailableException.class);
        };
    }
}
