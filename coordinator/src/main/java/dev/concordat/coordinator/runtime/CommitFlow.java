package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Reply;
import java.time.InstantSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives a commit request to its decision by executing the steps of its {@link CommitPlan} on the calling thread. */
final class CommitFlow implements PendingCall<Reply> {

    private final LogAccess log;
    private final VotingRound voting;
    private final InstantSource clock;
    private final CommitSpec commitSpec;
    private final CommitPlan plan;
    private CommitPlan.Step nextStep;
    /** The pending entry of the next step, until its reply is consumed. */
    private @Nullable PendingCall<Reply> pendingEntry;

    private boolean awaitsSharedVotes;

    /**
     * Starts the commit without blocking. Most commits need only one entry, which is in flight when this returns.
     *
     * @param sharedVotes takes the request for missing votes, which the caller then passes to {@link SharedVoting}; null if the
     *     commit runs its own round
     */
    CommitFlow(
            LogAccess log,
            VotingRound voting,
            InstantSource clock,
            CommitSpec commitSpec,
            @Nullable Consumer<SharedVoting.Request> sharedVotes) {
        this.log = log;
        this.voting = voting;
        this.clock = clock;
        this.commitSpec = commitSpec;
        this.plan = new CommitPlan(commitSpec, System.nanoTime());
        // A follower reads before a round of its own: without a leader it must fail fast, not at the round's timeout.
        boolean skipsRead = commitSpec.lacksVotes() && (sharedVotes != null || log.isLeader());
        this.nextStep = skipsRead ? plan.start(log.applied(), clock.millis()) : plan.start();
        this.pendingEntry = beginEntry(nextStep);
        // A read and a round of its own would delay the batch, so such a commit is returned undecided.
        this.awaitsSharedVotes = sharedVotes != null && commitSpec.mayListUnvotedStep();
        if (sharedVotes != null && nextStep instanceof CommitPlan.Step.RequestVotes request) {
            awaitsSharedVotes = true;
            sharedVotes.accept(new SharedVoting.Request(
                    commitSpec.id(), request.branches(), commitSpec.trace(), this::onSharedVotes));
        }
    }

    private @Nullable PendingCall<Reply> beginEntry(CommitPlan.Step step) {
        return step instanceof CommitPlan.Step.Apply apply ? log.begin(apply.command()) : null;
    }

    private void onSharedVotes(RoundResult round) {
        awaitsSharedVotes = false;
        nextStep = plan.onVotes(round);
        pendingEntry = beginEntry(nextStep);
    }

    @Override
    public @Nullable Reply awaitFirstEntry() {
        if (awaitsSharedVotes) {
            throw new VotesPendingException();
        }
        Reply reply = pendingEntry == null ? null : pendingEntry.awaitFirstEntry();
        if (reply == null) {
            return null;
        }
        pendingEntry = null;
        nextStep = plan.onApplied(reply);
        return nextStep instanceof CommitPlan.Step.Respond respond ? respond.reply() : null;
    }

    @Override
    public Reply await() {
        while (true) {
            switch (nextStep) {
                case CommitPlan.Step.Respond respond -> {
                    return respond.reply();
                }
                case CommitPlan.Step.Apply apply -> nextStep = executeApply(apply);
                case CommitPlan.Step.Read read -> nextStep = plan.onRead(log.read(), clock.millis());
                case CommitPlan.Step.RequestVotes request -> nextStep = plan.onVotes(runVotingRound(request));
            }
        }
    }

    private CommitPlan.Step executeApply(CommitPlan.Step.Apply apply) {
        PendingCall<Reply> pending = pendingEntry == null ? log.begin(apply.command()) : pendingEntry;
        pendingEntry = null;
        Reply reply;
        try {
            reply = pending.await();
        } catch (InsufficientSpaceException noSpace) {
            return plan.onInsufficientSpace(noSpace);
        }
        return plan.onApplied(reply);
    }

    private RoundResult runVotingRound(CommitPlan.Step.RequestVotes request) {
        return voting.requestVotes(
                commitSpec.id(),
                request.branches(),
                plan.votingTimeout(log.applied(), clock.millis(), System.nanoTime()),
                commitSpec.trace());
    }
}
