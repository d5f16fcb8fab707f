package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one term of leadership delivers: all that is outstanding in the state ({@link Inheritance}), and what is applied from then on.
 * Pure but for its own fields: what happened goes in, calls and commands come out. Not thread-safe.
 */
final class DeliveryTerm {

    /**
     * Results on their way to the log, beyond which nobody is called: who is told faster than the log can take it down would be
     * told again. Far fewer than may wait for the log, as callers share that place.
     */
    static final int MOST_UNRECORDED = 2_000;

    private static final long AT_ONCE = 0;
    private static final DeliveryPlan.Work NOTHING = new DeliveryPlan.Work(List.of(), List.of());

    private final DeliveryPlan plan;
    private Inheritance inheritance = new Inheritance();
    private int unrecorded;

    /** @param state in which everything of earlier terms is applied */
    DeliveryTerm(DeliveryPlan plan, CoordinatorState state, long now) {
        this.plan = plan;
        load(state, now);
    }

    private void load(CoordinatorState state, long now) {
        inheritance = new Inheritance();
        inheritance.next(state).forEach(delivery -> plan.deliver(delivery, now));
    }

    /** An entry of this term was applied here. */
    void applied(List<Effect> effects, long now) {
        effects.forEach(effect -> take(effect, now));
    }

    private void take(Effect effect, long now) {
        switch (effect) {
            case Effect.Deliver deliver -> plan.deliver(deliver.delivery(), now);
            case Effect.DeliverNow deliver -> plan.deliverNow(deliver.delivery(), now);
            case Effect.Completed completed ->
                plan.forget(completed.transaction().id());
            case Effect.Forgotten forgotten -> plan.forget(forgotten.transaction());
            case Effect.OutOfReach reported -> {}
            case Effect.BackInReach reported -> {}
            case Effect.OperatorActed acted -> {}
            case Effect.InstanceUp up -> plan.instanceUp(up.participant(), now);
        }
    }

    /** Events got lost: the plan is completed from the state. */
    void missed(CoordinatorState state, long now) {
        unrecorded = 0;
        plan.lostTrack(now);
        load(state, now);
    }

    /** A call that began in this term has ended. */
    List<DeliveryPlan.Report> ended(Call call, CallResult result, long now) {
        List<DeliveryPlan.Report> reports = plan.ended(call, result, now);
        for (DeliveryPlan.Report report : reports) {
            unrecorded += report.awaited() == null ? 0 : 1;
        }
        return reports;
    }

    /** Whether each participant of it has done as decided, though the log may not say so yet. */
    boolean isCarriedOut(Committing transaction) {
        return plan.isCarriedOut(transaction);
    }

    /**
     * A report of this term that was awaited has gone through the log, or not.
     *
     * @param reply of applying it; null if that is not known
     */
    void submitted(BranchKey branch, @Nullable Reply reply, long now) {
        unrecorded = Math.max(0, unrecorded - 1);
        if (reply == null || reply instanceof Reply.Rejected) {
            plan.notRecorded(branch, now);
        } else {
            plan.recorded(branch, now);
        }
    }

    /** What is to be done now; every call must be followed by {@link #ended}. */
    DeliveryPlan.Work next(long now, CoordinatorState state) {
        if (!inheritance.isRead()) {
            inheritance.next(state).forEach(delivery -> plan.deliverOld(delivery, now));
        }
        return mayCall() ? plan.next(now, state) : NOTHING;
    }

    /** When {@link #next} is to be asked again at the latest, in milliseconds since the epoch. */
    long wakeAt() {
        if (!inheritance.isRead()) {
            return AT_ONCE;
        }
        return mayCall() ? plan.wakeAt() : Long.MAX_VALUE;
    }

    private boolean mayCall() {
        return unrecorded < MOST_UNRECORDED;
    }

    /** Branches not yet known to have carried out their decision, as far as the state has been read. */
    int size() {
        return plan.size();
    }

    /** The term is over; its calls under way will not be reported. */
    void abandon() {
        plan.abandon();
    }
}
