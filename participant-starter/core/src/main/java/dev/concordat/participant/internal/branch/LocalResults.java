package dev.concordat.participant.internal.branch;

import dev.concordat.participant.internal.branch.RegisteredBranch.Joined;
import dev.concordat.participant.internal.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.branch.RegisteredBranch.RolledBack;
import dev.concordat.participant.internal.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records how one context's local transactions ended. Not thread-safe. */
final class LocalResults {

    private final ParticipantName self;
    private final Map<BranchId, RegisteredBranch> branches;
    private final BranchLifecycle lifecycle;
    private final HeldBranches held;
    private final MissingWork missingWork;
    private final AbortCauses causes;

    LocalResults(
            ParticipantName self,
            Map<BranchId, RegisteredBranch> branches,
            BranchLifecycle lifecycle,
            HeldBranches held,
            MissingWork missingWork,
            AbortCauses causes) {
        this.self = self;
        this.branches = branches;
        this.lifecycle = lifecycle;
        this.held = held;
        this.missingWork = missingWork;
        this.causes = causes;
    }

    void recordVote(BranchId branch, Vote vote, LocalWork work, String cause) {
        if (vote == Vote.REFUSED) {
            lifecycle.close(branch, new Missing(work, "vote-refused", cause, true));
        } else {
            lifecycle.close(branch, new Voted(self, vote));
            missingWork.clearRetriedBy(work);
        }
    }

    void recordJoin(BranchId branch, BranchId heldBranch, String instance, LocalWork work) {
        lifecycle.close(branch, new Joined());
        missingWork.clearRetriedBy(work);
        held.recordJoin(heldBranch, self, instance).ifPresent(causes::add);
    }

    void recordHeldVote(BranchId branch, Vote vote, @Nullable String cause) {
        held.recordVote(branch);
        branches.put(branch, new Voted(self, vote));
        if (vote == Vote.REFUSED) {
            causes.add("vote-refused", "branch " + branch + " of " + self + " refused: " + cause);
        }
    }

    void recordRollback(BranchId branch, LocalWork work) {
        if (!lifecycle.isSealed()) {
            lifecycle.close(branch, work.rollbackTolerated() ? new RolledBack() : Missing.rolledBack(work));
        }
    }

    void recordFailure(BranchId branch, LocalWork work) {
        if (!lifecycle.isSealed()) {
            lifecycle.close(
                    branch,
                    work.rollbackTolerated()
                            ? new LeftOut(self)
                            : new Missing(work, "rolled-back", work.describe() + " failed", true));
        }
    }
}
