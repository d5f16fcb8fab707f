package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.grpc.GrpcMapping;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.URI;

/**
 * A streaming gRPC call during a global transaction. It carries the read-only marker, because a stream may outlive the
 * transaction and its votes would arrive only at its end.
 */
final class GrpcStreamingCall<Q, R> extends SimpleForwardingClientCall<Q, R> {

    private final CallOrigin origin;
    private final URI address;

    GrpcStreamingCall(CallOrigin origin, URI address, ClientCall<Q, R> delegate) {
        super(delegate);
        this.origin = origin;
        this.address = address;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        LenientCall call = origin.openReadOnly(
                        address, new AbortCause("streaming-call", GrpcMapping.STREAMS_ARE_READ_ONLY))
                .orElseThrow();
        GrpcMapping.replace(headers, call.headers());
        super.start(
                new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onMessage(R message) {
                        origin.run(() -> listener.onMessage(message));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        origin.run(() -> listener.onClose(result(call, status, trailers), trailers));
                    }
                },
                headers);
    }

    private static Status result(LenientCall call, Status status, Metadata trailers) {
        try {
            call.onResponse(GrpcMapping.httpStatus(status), name -> GrpcMapping.values(trailers, name));
            return status;
        } catch (BranchRefusedException e) {
            return GrpcMapping.aborted(e);
        }
    }
}
