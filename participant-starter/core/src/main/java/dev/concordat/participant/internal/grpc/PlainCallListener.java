package dev.concordat.participant.internal.grpc;

import dev.concordat.participant.internal.context.BranchScope;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;

/**
 * Runs a call that belongs to no global transaction. gRPC's clients and servers share a thread pool, so only a binding
 * distinguishes the call from a client's callback without a stack walk.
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
        try (BranchScope.Binding binding = BranchScope.current().isEmpty() ? BranchScope.bindNone() : () -> {}) {
            callback.run();
        }
    }
}
