package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallOrigin;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Detects the use of a gRPC stream in a global transaction in which it was not opened. The stream's headers are already
 * sent, so its server would commit separately, or read outside the snapshot.
 */
final class GrpcStreamGuard<Q, R> extends SimpleForwardingClientCall<Q, R> {

    private final @Nullable CallOrigin origin;

    private final URI address;

    GrpcStreamGuard(@Nullable CallOrigin origin, URI address, ClientCall<Q, R> delegate) {
        super(delegate);
        this.origin = origin;

        this.address = address;
    }

    /** A blocking stub calls this on the thread that reads a message. */
    @Override
    public void request(int messages) {
        otherScope().ifPresent(this::rejectConsistentRead);
        super.request(messages);
    }

    @Override
    public void sendMessage(Q message) {
        otherScope().ifPresent(this::rejectSend);
        super.sendMessage(message);
    }

    @Override
    public void halfClose() {
        otherScope().ifPresent(this::rejectSend);
        super.halfClose();
    }

    private Optional<BranchScope> otherScope() {
        return origin != null && origin.isCurrent() ? Optional.empty() : BranchScope.current();
    }

    private void rejectConsistentRead(BranchScope scope) {
        if (scope.snapshot().isPresent()) {
            throw SnapshotGuard.reject(
                    scope,
                    "the stream " + CallTarget.of(address) + " was opened outside this consistent read, so it would"
                            + " return current data. Open it in the method that reads the snapshot");
        }
    }

    private void rejectSend(BranchScope scope) {
        rejectConsistentRead(scope);

        String detail = "the stream " + CallTarget.of(address) + " was opened outside this global transaction, so"
                + " its writes could not be rolled back. Write with unary calls, open a stream that only reads in"
                + " the transaction, or give up atomicity by sending in " + OptOut.METHOD;
        throw CallOpener.reject(scope, AbortCode.STREAMING_CALL, detail);
    }
}
