package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Reply;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Drives a commit request to its decision by executing the steps of its {@link CommitPlan} on the calling thread. */
final class CommitFlow {

    private final LogAccess log;
    private final VotingRound voting;
    private final InstantSource clock;

    CommitFlow(LogAccess log, VotingRound voting, InstantSource clock) {
        this.log = log;
        this.voting = voting;
        this.clock = clock;
    }

    /** Starts the commit without blocking. Most commits need only one entry, which is in flight when this returns. */
    PendingCall<Reply> begin(CommitOrder order) {
        CommitPlan plan = new CommitPlan(order, System.nanoTime());
        CommitPlan.Step first = plan.start();
        return new Deciding(
                order, plan, first, first instanceof CommitPlan.Step.Apply apply ? log.begin(apply.command()) : null);
    }

    private final class Deciding implements PendingCall<Reply> {

        private final CommitOrder order;
        private final CommitPlan plan;
        private CommitPlan.Step next;
        /** The pending entry of the next step, until its reply is consumed. */
        private @Nullable PendingCall<Reply> entry;

        private Deciding(CommitOrder order, CommitPlan plan, CommitPlan.Step next, @Nullable PendingCall<Reply> entry) {
            this.order = order;
            this.plan = plan;
            this.next = next;
            this.entry = entry;
        }

        @Override
        public @Nullable Reply soon() {
            Reply reply = entry == null ? null : entry.soon();
            if (reply == null) {
                return null;
            }
            entry = null;
            next = plan.applied(reply);
            return next instanceof CommitPlan.Step.Answer answer ? answer.reply() : null;
        }

        @Override
        public Reply end() {
            while (true) {
                switch (next) {
                    case CommitPlan.Step.Answer answer -> {
                        return answer.reply();
                    }
                    case CommitPlan.Step.Apply apply -> next = applied(apply);
                    case CommitPlan.Step.Read read -> next = plan.read(log.read(), clock.millis());
                    case CommitPlan.Step.Ask ask -> next = plan.voted(round(ask));
                }
            }
        }

        private CommitPlan.Step applied(CommitPlan.Step.Apply apply) {
            PendingCall<Reply> begun = entry == null ? log.begin(apply.command()) : entry;
            entry = null;
            Reply reply;
            try {
                reply = begun.end();
            } catch (NoRoomException full) {
                return plan.refusedForSpace(full);
            }
            return plan.applied(reply);
        }

        private RoundResult round(CommitPlan.Step.Ask ask) {
            return voting.ask(
                    order.id(),
                    ask.branches(),
                    plan.within(log.applied(), clock.millis(), System.nanoTime()),
                    order.trace());
        }
    }
}
