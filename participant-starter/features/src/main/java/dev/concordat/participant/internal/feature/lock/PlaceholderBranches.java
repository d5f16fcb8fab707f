package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;

/**
 * Keeps a transaction's locks held until its TCC branches are confirmed or cancelled (R11).
 *
 * <p>A try is visible as soon as it commits, but a decision lists its branch only if the initiator reports it: an abort by a
 * deadline or a deadlock does not, nor does a commit that leaves out a failed call. So a <em>guard</em> branch is enlisted
 * before the try, and acknowledges the decision only once the try is either part of a commit or cancelled. The TCC branch itself
 * cannot be enlisted, because a commit includes every enlisted branch. A guard stores nothing: its id contains that of its
 * TCC branch. Thread-safe.
 */
public final class PlaceholderBranches implements ParticipantResource {

    private static final String NAME = "guard";
    private static final String SUFFIX = "." + ResourceTag.of(NAME);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    private final Clusters clusters;
    private final PhaseTwo phaseTwo;
    private final ParticipantName participant;

    public PlaceholderBranches(Clusters clusters, PhaseTwo phaseTwo, ParticipantName participant) {
        this.clusters = clusters;
        this.phaseTwo = phaseTwo;
        this.participant = participant;
    }

    /**
     * Enlists the guard of a branch whose try is about to run.
     *
     * @throws BranchRefusedException if the coordinators do not confirm it, as after an abort that has released the locks
     */
    public void enlist(BranchKey guarded) {
        String id = idOf(guarded.branch());
        if (id.length() > BranchId.MAX_LENGTH) {
            throw tooLarge(guarded, "its id is too long. Flatten the call chain");
        }
        LockClient.Reply reply = new LockClient(clusters.ownerOf(guarded).client())
                .enlist(
                        guarded.transaction(),
                        new BranchRequest(id, participant.value(), Vote.PREPARED.wireName(), null));
        if (reply.problem().equals(AbortHeader.TOO_LARGE)) {
            throw tooLarge(guarded, reply.detail());
        }
        if (!reply.isOk()) {
            throw refused(guarded, reply.problem() + ": " + reply.detail());
        }
    }

    /** Returns the id of a branch's guard, which may exceed {@link BranchId#MAX_LENGTH}. */
    public static String idOf(BranchId guarded) {
        return guarded.value() + SUFFIX;
    }

    public static boolean isGuard(String branch) {
        return branch.endsWith(SUFFIX);
    }

    private static BranchRefusedException tooLarge(BranchKey guarded, String detail) {
        BranchScope.current()
                .ifPresent(scope -> scope.branches()
                        .setGlobalRollbackOnly(new AbortCause(
                                AbortCode.TOO_LARGE, "a TCC try under a lock needs a second branch: " + detail)));
        return refused(guarded, AbortHeader.TOO_LARGE + ": " + detail);
    }

    private static BranchRefusedException refused(BranchKey guarded, String reason) {
        return new BranchRefusedException(
                guarded.transaction(),
                "the TCC branch " + guarded.branch()
                        + " did not run, because it could not be tied to the transaction's locks: " + reason);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public VoteOutcome vote(BranchKey guard) {
        return VoteOutcome.prepared();
    }

    @Override
    public CommitOutcome commit(BranchKey guard) {
        Outcome outcome = outcomeOf(guarded(guard));
        if (outcome == Outcome.PENDING) {
            return CommitOutcome.retry("the coordinators did not return the outcome of the guarded branch");
        }
        // A branch that the commit lists gets an order of its own.
        RollbackOutcome rollbackOutcome = outcome == Outcome.COMMIT ? RollbackOutcome.done() : rollback(guard);
        return rollbackOutcome.result() == AbortResult.DONE
                ? CommitOutcome.done()
                : CommitOutcome.retry(String.valueOf(rollbackOutcome.detail()));
    }

    private Outcome outcomeOf(BranchKey branch) {
        Inquiry inquiry =
                new Inquiry(branch.transaction().value(), branch.branch().value(), null, participant.value());
        return clusters.ownerOf(branch)
                .client()
                .outcomes(List.of(inquiry), REQUEST_TIMEOUT)
                .flatMap(response -> response.outcomes().stream().findFirst())
                .map(found -> Outcome.fromWire(found.outcome()))
                .orElse(Outcome.PENDING);
    }

    @Override
    public RollbackOutcome rollback(BranchKey guard) {
        OrderResult cancel = phaseTwo.executeNow(Order.ABORT, guarded(guard));
        return cancel.result() == AbortResult.DONE
                ? RollbackOutcome.done()
                : RollbackOutcome.retry(String.valueOf(cancel.detail()));
    }

    private static BranchKey guarded(BranchKey guard) {
        String id = guard.branch().value();
        return guard.withBranch(new BranchId(id.substring(0, id.length() - SUFFIX.length())));
    }

    /** The coordinators know every guard, so none is in doubt. */
    @Override
    public List<PreparedBranch> inDoubt() {
        return List.of();
    }
}
