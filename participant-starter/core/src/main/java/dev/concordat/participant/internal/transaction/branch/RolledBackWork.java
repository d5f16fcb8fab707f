package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Open;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.RolledBack;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tracks the local work that was rolled back and that a commit would lack, until a retry replaces it. Not thread-safe. */
final class RolledBackWork {

    private final ParticipantName self;
    private final Map<BranchId, RegisteredBranch> branches;

    /** Rolled-back work, whether or not it became a branch. */
    private final Set<LocalWork> rolledBackWork = new LinkedHashSet<>();

    private @Nullable String lastProblem;

    /** {@code branches} is the registry's map, in which a retry changes the state of the failed attempt. */
    RolledBackWork(ParticipantName self, Map<BranchId, RegisteredBranch> branches) {
        this.self = self;
        this.branches = branches;
    }

    void add(LocalWork work) {
        if (!work.rollbackTolerated()) {
            rolledBackWork.add(work);
        }
    }

    boolean isEmpty() {
        return rolledBackWork.isEmpty();
    }

    /** Whether a retry could replace anything, including a refused branch. */
    boolean awaitsRetry() {
        return !isEmpty() || branches.values().stream().anyMatch(Missing.class::isInstance);
    }

    /** Forgets the earlier attempts at work that has now succeeded. One that may be prepared must still be aborted. */
    void clearRetriedBy(LocalWork work) {
        rolledBackWork.removeIf(earlier -> earlier.isRetriedBy(work));
        branches.replaceAll((name, state) -> {
            if (state instanceof Missing missing && missing.work().isRetriedBy(work)) {
                return missing.mayBePrepared() ? new LeftOut(self) : new RolledBack();
            }
            return state;
        });
    }

    void recordProblem(String problem) {
        lastProblem = problem;
    }

    String describe(Missing missing) {
        return missing.describe(lastProblem);
    }

    /** Adds a cause for each branch that has not ended and for each piece of missing work. */
    void reportTo(RollbackOnlyCauses causes) {
        branches.forEach((branch, state) -> {
            if (state instanceof Open) {
                causes.add(AbortCode.STILL_OPEN, "branch " + branch + " had not ended when the transaction did");
            } else if (state instanceof Missing missing) {
                causes.add(cause("branch " + branch + " of " + self, missing));
            }
        });
        rolledBackWork.stream().map(Missing::rolledBack).forEach(missing -> causes.add(cause(self.value(), missing)));
    }

    private AbortCause cause(String subject, Missing missing) {
        String outcome = missing.reason() == AbortCode.ROLLED_BACK
                ? missing.cause()
                : missing.work().describe() + " could not be prepared";
        return new AbortCause(
                missing.reason(),
                subject + ": " + describe(missing),
                outcome + ", and the code continued without its work");
    }
}
