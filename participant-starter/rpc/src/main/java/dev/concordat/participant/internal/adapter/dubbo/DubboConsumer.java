package dev.concordat.participant.internal.adapter.dubbo;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.model.ModuleModel;

/** Decides what the calls of one Dubbo module carry. Thread-safe. */
final class DubboConsumer {

    private final ModuleModel module;
    private final Supplier<Optional<DubboContext>> context;

    DubboConsumer(ModuleModel module) {
        this.module = module;
        this.context = DubboContext.finder(module);
    }

    /** Whether the filters leave a call alone: it is one of Dubbo's own, or has neither a context nor a transaction. */
    boolean isInert() {
        return module.isInternal()
                || (BranchScope.current().isEmpty() && context.get().isEmpty());
    }

    /** Whether the call stays in this application, and so is an ordinary method call for the transaction. */
    boolean isLocal(DubboTarget target, Invocation invocation) {
        return target.isInJvm()
                && (context.get().isEmpty()
                        || module.getServiceRepository().lookupExportedService(invocation.getTargetServiceUniqueName())
                                != null);
    }

    /** Checks a call of a thread without a scope, which may have lost it. Returns the call if it carries the read-only marker. */
    Optional<OutgoingCall> openWithoutScope(DubboTarget target) {
        return context.get()
                .map(DubboContext::outgoing)
                .filter(calls -> !target.isExcludedFrom(calls))
                .flatMap(calls -> calls.open(null, target.address(), null));
    }

    /** Whether the call carries the transaction, as it does unless it is excluded. */
    boolean carries(DubboTarget target) {
        return context.get()
                .filter(found -> target.isExcludedFrom(found.outgoing()))
                .isEmpty();
    }

    /** Opens a call that {@link #carries} the transaction. */
    OutgoingCall open(BranchScope scope, DubboTarget target) {
        return context.get()
                .orElseThrow(
                        () -> refuse(
                                scope,
                                target,
                                "its reference belongs to no Spring context with the starter. Declare its ModuleModel as a bean"))
                .outgoing()
                .open(scope, target.address(), null)
                .orElseThrow();
    }

    /** Records a refusal, and returns the exception to throw. */
    static BranchRefusedException refuse(BranchScope scope, DubboTarget target, String reason) {
        String message = "the Dubbo method " + target + " is not called, because " + reason
                + ". To give up atomicity, call it in " + OptOut.METHOD + ", or add its interface to"
                + " concordat.propagation.excluded-hosts";
        if (scope.snapshot().isPresent()) {
            return SnapshotGuard.reject(scope, message);
        }
        scope.missedWork().recordRefusal(message);
        return new BranchRefusedException(scope.transaction(), message);
    }
}
