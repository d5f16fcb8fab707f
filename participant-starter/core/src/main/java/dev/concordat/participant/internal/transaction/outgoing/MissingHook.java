package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.net.URI;

/** Rejects the requests of clients that lack the starter's interceptor or filter, and so would not carry the transaction. */
public final class MissingHook {

    private MissingHook() {}

    /** Checks a request of a client from which the application has removed {@code hook}. */
    public static void checkRemoved(CallOpener calls, BranchScope scope, URI address, Class<?> hook) {
        if (isInTransaction(scope) && !calls.isExcluded(address)) {
            throw reject(
                    scope,
                    address,
                    "its client's " + hook.getSimpleName() + " was removed",
                    "Add to the client's interceptors or filters, instead of clearing or replacing them");
        }
    }

    /** Checks a request that has passed no hook. */
    static void checkUnhooked(BranchScope scope, URI address) {
        if (isInTransaction(scope) && scope.policy().needsHook().test(address)) {
            throw reject(
                    scope,
                    address,
                    "its client does not carry the transaction",
                    "Declare the client as a bean, or build it from an injected builder such as RestClient.Builder");
        }
    }

    /** The read-only marker alone does not prove that the caller has a transaction. */
    private static boolean isInTransaction(BranchScope scope) {
        return !scope.isReadOnly() || scope.snapshot().isPresent();
    }

    private static BranchRefusedException reject(BranchScope scope, URI address, String cause, String remedy) {
        CallTarget target = CallTarget.of(address);
        boolean reading = scope.snapshot().isPresent();
        String detail = target + " is not called, because " + cause + ", so "
                + (reading ? "it would read outside the snapshot" : "its writes would stay after an abort") + ". "
                + remedy + ". If that server must not participate, add " + target.host() + ":" + target.effectivePort()
                + " to concordat.propagation.excluded-hosts, or make the call in GlobalTransactionContext.outside(...)"
                + " or in a method with @GlobalTransactional(propagation = NOT_SUPPORTED)";
        return reading
                ? SnapshotGuard.reject(scope, detail)
                : CallOpener.reject(scope, AbortCode.BRANCH_REFUSED, detail);
    }
}
