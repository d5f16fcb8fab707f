package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.protocol.BranchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** An extension that changes how the initiator ends its transaction. The first one that responds decides. */
public interface Completion extends ScopeExtension {

    /** What follows an exception of the work. */
    enum OnFailure {
        BY_ROLLBACK_RULES,
        COMPLETE,
        ALREADY_ENDED
    }

    /** Returns true if the transaction has committed without the coordinators, and throws if that has failed. */
    default boolean finishLocally() {
        return false;
    }

    /** Replaces the first step of the {@link CompletionPlan}. */
    default Optional<CompletionPlan.Step> firstStep(CompletionIntent intent, BackgroundAborts aborts) {
        return Optional.empty();
    }

    /** Whether the coordinators may know branches that the scope lacks. The feature then writes the {@link LeftOutLog}. */
    default boolean mayHaveUnlistedBranches() {
        return false;
    }

    /** Runs after the scope was unbound. It may throw another exception instead. */
    default OnFailure onFailure(Throwable thrown) {
        return OnFailure.BY_ROLLBACK_RULES;
    }

    /** Undoes this scope's work without aborting the transaction, and returns the final step. Empty if it must abort. */
    default Optional<CompletionPlan.Step> undoAlone(CompletionIntent.Abort abort, String reason) {
        return Optional.empty();
    }

    /** Whether the coordinators undo this scope's work alone after an unconfirmed commit, so that no abort may follow it. */
    default boolean isUndoneAlone() {
        return false;
    }

    /** Returns the branches to list in an abort. */
    default List<BranchRequest> listForAbort(List<BranchRequest> branches) {
        return branches;
    }

    /** Returns the completions of a scope, in the order of their features. */
    static List<Completion> of(BranchScope scope) {
        List<Completion> completions = new ArrayList<>();
        for (ScopeExtension extension : scope.extensions()) {
            if (extension instanceof Completion completion) {
                completions.add(completion);
            }
        }
        return completions;
    }
}
