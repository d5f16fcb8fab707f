package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.BranchId;
import java.util.List;

/**
 * Aborts a saga if a call without a complete response has begun a try. A commit would cancel that try, although a retry of the call
 * may rely on its effect. A step is enlisted before its work, so the coordinators know every try that the retry could have seen.
 */
final class LostCalls {

    private LostCalls() {}

    static void check(BranchScope scope, SagaClient coordinators) {
        List<BranchId> calls = scope.branches().calls().incomplete();
        if (calls.isEmpty() || scope.branches().globalAbortCause().isPresent()) {
            return;
        }
        SagaClient.Reply view = coordinators.find(scope.transaction());
        if (!view.isOk()) {
            scope.branches()
                    .setGlobalRollbackOnly(new AbortCause(
                            view.abortReason(),
                            "could not check whether a call without a response has run a step: " + view.detail()));
            return;
        }
        view.body()
                .path("branches")
                .valueStream()
                .map(branch -> new BranchId(branch.path("branch").asString("")))
                .filter(StepIds::isTry)
                .filter(step -> calls.stream().anyMatch(call -> step.value().startsWith(call.value() + ".")))
                .findFirst()
                .ifPresent(step -> scope.branches().setGlobalRollbackOnly(AbortCause.ofFailedCall(step)));
    }
}
