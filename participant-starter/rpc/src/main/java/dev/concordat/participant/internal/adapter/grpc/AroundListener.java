package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RemoteCaller;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import java.util.function.Consumer;

/** Passes the callbacks in which a gRPC handler does its work to a function that runs them. */
class AroundListener<Q> extends SimpleForwardingServerCallListener<Q> {

    private final Consumer<Runnable> around;

    AroundListener(ServerCall.Listener<Q> handler, Consumer<Runnable> around) {
        super(handler);
        this.around = around;
    }

    /**
     * Runs a call that belongs to no global transaction. gRPC's clients and servers share a thread pool, so only a binding
     * distinguishes the call from a client's callback without a stack walk.
     */
    public static <Q> ServerCall.Listener<Q> ofPlainCall(ServerCall.Listener<Q> handler) {
        return new AroundListener<>(handler, callback -> {
            try (BranchScope.Binding caller = RemoteCaller.bind();
                    BranchScope.Binding binding = BranchScope.current().isEmpty() ? BranchScope.bindNone() : () -> {}) {
                callback.run();
            }
        });
    }

    @Override
    public void onMessage(Q message) {
        around.accept(() -> super.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        around.accept(super::onHalfClose);
    }

    @Override
    public void onReady() {
        around.accept(super::onReady);
    }
}
