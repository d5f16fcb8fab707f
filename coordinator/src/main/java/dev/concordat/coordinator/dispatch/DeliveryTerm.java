package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the decisions of one leadership term: those outstanding in the state ({@link BacklogScan}) and those applied
 * afterwards. It takes events and returns calls and commands. Pure except for its own fields; not thread-safe.
 */
final class DeliveryTerm {

    /**
     * The number of results waiting for the log at which new calls pause, because decisions delivered faster than the
     * log records them would be delivered again. It is far below the size of the log's queue, which client requests
     * share.
     */
    static final int MAX_UNRECORDED = 2_000;

    private static final long IMMEDIATELY = 0;
    private static final DeliveryPlan.Work NO_WORK = new DeliveryPlan.Work(List.of(), List.of());

    private final DeliveryPlan plan;
    private BacklogScan backlogScan = new BacklogScan();
    private int unrecorded;

    /**
     * Starts a term.
     *
     * @param state a state in which all entries of earlier terms are applied
     */
    DeliveryTerm(DeliveryPlan plan, CoordinatorState state, long now) {
        this.plan = plan;
        load(state, now);
    }

    private void load(CoordinatorState state, long now) {
        backlogScan = new BacklogScan();
        backlogScan.next(state).forEach(delivery -> plan.deliver(delivery, now));
    }

    /** Handles the effects of an entry of this term that was applied on this node. */
    void onApplied(List<Effect> effects, long now) {
        effects.forEach(effect -> handle(effect, now));
    }

    private void handle(Effect effect, long now) {
        switch (effect) {
            case Effect.Deliver deliver -> plan.deliver(deliver.delivery(), now);
            case Effect.DeliverNow deliver -> plan.deliverNow(deliver.delivery(), now);
            case Effect.Completed completed ->
                plan.forget(completed.transaction().id());
            case Effect.OriginAdded named -> {}
            case Effect.Forgotten forgotten -> plan.forget(forgotten.transaction());
            case Effect.ParticipantUnreachable reported -> {}
            case Effect.ParticipantReachable reported -> {}
            case Effect.OperatorActed acted -> {}
            case Effect.InstanceUp up -> plan.onInstanceUp(up.participant(), up.address(), now);
        }
    }

    /** Reloads the plan from the state after events were lost. */
    void reload(CoordinatorState state, long now) {
        unrecorded = 0;
        plan.retryUnconfirmed(now);
        load(state, now);
    }

    /** Records the result of a call that began in this term. */
    List<DeliveryPlan.Report> onCallCompleted(DeliveryCall deliveryCall, CallResult result, long now) {
        List<DeliveryPlan.Report> reports = plan.onCallCompleted(deliveryCall, result, now);
        for (DeliveryPlan.Report report : reports) {
            unrecorded += report.awaited() == null ? 0 : 1;
        }
        return reports;
    }

    /** Whether every branch has executed the decision, even if the log does not record that yet. */
    boolean isExecuted(Committing transaction) {
        return plan.isExecuted(transaction);
    }

    /**
     * Records the result of submitting an awaited report of this term.
     *
     * @param reply the reply from applying it; null if unknown
     */
    void onSubmitted(BranchKey branch, @Nullable Reply reply, long now) {
        unrecorded = Math.max(0, unrecorded - 1);
        if (reply == null || reply instanceof Reply.Rejected) {
            plan.onNotRecorded(branch, now);
        } else {
            plan.onRecorded(branch, now);
        }
    }

    /** Returns the work that is due. Every call must be followed by {@link #onCallCompleted}. */
    DeliveryPlan.Work next(long now, CoordinatorState state) {
        if (!backlogScan.isComplete()) {
            backlogScan.next(state).forEach(delivery -> plan.deliverBacklog(delivery, now));
        }
        return mayCall() ? plan.next(now, state) : NO_WORK;
    }

    /** Returns the latest time at which to call {@link #next} again, in milliseconds since the epoch. */
    long wakeAt() {
        if (!backlogScan.isComplete()) {
            return IMMEDIATELY;
        }
        return mayCall() ? plan.wakeAt() : Long.MAX_VALUE;
    }

    private boolean mayCall() {
        return unrecorded < MAX_UNRECORDED;
    }

    /**
     * Returns the number of branches not yet known to have executed their decision, in the part of the state read so
     * far.
     */
    int size() {
        return plan.size();
    }

    /** Ends the term. The results of its in-flight calls will not be reported. */
    void abandon() {
        plan.abandon();
    }
}
