package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.ReadOnlyHeader;
import org.jspecify.annotations.Nullable;

/**
 * A call that carries the read-only marker. It has no branch, so it affects the transaction only if the callee reports
 * that it rejected a write.
 *
 * @param listed whether the host is listed. Only then is the marker signed
 * @param method the HTTP method, if known
 */
public record ReadOnlyCall(
        BranchScope scope,
        CallTarget target,
        boolean listed,
        @Nullable String method) implements OutgoingCall {

    private static final int FIRST_ERROR = 400;

    ReadOnlyCall(BranchScope scope, CallTarget target, boolean listed) {
        this(scope, target, listed, null);
    }

    @Override
    public String header() {
        String marker = new ReadOnlyHeader(scope.timeLeft()).format();
        return listed ? scope.policy().signatures().sign(headerName(), marker) : marker;
    }

    @Override
    public BranchRefusedException onAbort(AbortHeader abort) {
        if (listed && abort.reason().equals(Signatures.REFUSAL)) {
            return CallOpener.reject(scope, abort.reason(), "the call to " + target + " failed: " + abort.cause());
        }
        if (scope.isReadOnly()) {
            // The host to list is the one that this service was called at, and only its caller knows that name.
            return Guards.WRITES.rejectWrite(scope, "at " + target + ", " + abort.cause(), null);
        }
        String detail = "host '" + target.host() + "' is in neither concordat.propagation.hosts nor"
                + " concordat.propagation.excluded-hosts, so calls to it are read-only. Add it to"
                + " concordat.propagation.hosts. Excluding it gives up atomicity: its writes stay when the transaction"
                + " aborts. The call to " + target + " was rejected: " + abort.cause();
        return CallOpener.reject(scope, AbortCode.UNLISTED_HOST, detail);
    }

    @Override
    public void noteStatus(int status) {
        if (status < FIRST_ERROR) {
            scope.failures().onSuccess(this);
        } else {
            // The status of a gRPC or Dubbo call is only an equivalent.
            note(target.scheme().startsWith("http") ? " failed with status " + status : " failed");
        }
    }

    private void note(String outcome) {
        scope.failures().record(CallDescription.of(target, method, target.authority()) + outcome, this);
    }

    @Override
    public void onNoResponse(String problem) {
        // A participant has written nothing, and a third party is outside the transaction.
        note(" got no response (" + problem + ")");
    }
}
