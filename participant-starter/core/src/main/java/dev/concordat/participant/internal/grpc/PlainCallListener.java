package dev.concordat.participant.internal.grpc;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ThreadBinding;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import java.util.Optional;

/**
 * Runs a call that belongs to no global transaction. gRPC's clients and servers share a thread pool, so its thread may
 * have been started by a call in some transaction, and its writes would be rejected as those of a stray thread.
 */
public final class PlainCallListener<Q> extends SimpleForwardingServerCallListener<Q> {

    public PlainCallListener(ServerCall.Listener<Q> delegate) {
        super(delegate);
    }

    @Override
    public void onMessage(Q message) {
        run(() -> super.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        run(super::onHalfClose);
    }

    @Override
    public void onReady() {
        run(super::onReady);
    }

    private static void run(Runnable callback) {
        Optional<BranchScope.Binding> binding =
                ThreadBinding.strayThreadOrigin().map(origin -> BranchScope.bindNone());
        try {
            callback.run();
        } finally {
            binding.ifPresent(BranchScope.Binding::close);
        }
    }
}
