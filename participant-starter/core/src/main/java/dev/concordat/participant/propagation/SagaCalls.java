package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.branch.StepIds;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.http.CallTarget;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** Detects callees that would not keep the order of a saga. */
final class SagaCalls {

    private static final String UNSUPPORTED = "saga-unsupported";

    private SagaCalls() {}

    /** Explains a 400 without a branch list, with which an older starter rejects the header of a saga. */
    static AbortHeader rejectedBy(URI address) {
        return new AbortHeader(
                UNSUPPORTED,
                CallTarget.of(address) + " returned 400 without the header " + BranchesHeader.NAME
                        + ", as a starter does that does not support sagas. Upgrade every service that a saga calls");
    }

    /** Whether the application gets the abort instead of the response. A call that failed after a step keeps its own error. */
    static boolean replacesResponse(@Nullable AbortHeader abort) {
        return abort != null && !abort.reason().equals(AbortCause.FAILED_CALL);
    }

    /** Aborts a saga if a service on the way has rebuilt the header without the saga's parameters. */
    static void checkSteps(BranchScope scope, URI address, BranchesHeader response) {
        if (scope.saga().isEmpty()) {
            return;
        }
        response.branches().stream()
                .filter(entry -> StepIds.isUnorderedTry(entry.branch()))
                .findFirst()
                .ifPresent(entry -> scope.branches()
                        .setGlobalRollbackOnly(new AbortCause(
                                UNSUPPORTED,
                                "branch " + entry.branch() + " of " + entry.participant()
                                        + " was not enlisted as a step, so it is cancelled in no"
                                        + " particular order. " + CallTarget.of(address)
                                        + " and the services behind it must forward steps=enlist in "
                                        + TransactionHeader.NAME)));
    }
}
