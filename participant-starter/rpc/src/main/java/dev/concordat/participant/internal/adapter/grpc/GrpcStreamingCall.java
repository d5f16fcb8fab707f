package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallOrigin;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.NetworkAttempt;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.URI;
import java.util.Map;

/**
 * A streaming gRPC call during a global transaction. It carries the read-only marker, because a stream may outlive the
 * transaction and its votes would arrive only at its end.
 */
final class GrpcStreamingCall<Q, R> extends SimpleForwardingClientCall<Q, R> {

    private final CallOrigin origin;
    private final URI address;
    private final MethodDescriptor<Q, R> method;
    private final GrpcCopiedHeaders copies;
    private boolean responded;

    GrpcStreamingCall(
            CallOrigin origin,
            URI address,
            MethodDescriptor<Q, R> method,
            GrpcCopiedHeaders copies,
            ClientCall<Q, R> delegate) {
        super(delegate);
        this.origin = origin;
        this.address = address;
        this.method = method;
        this.copies = copies;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        NetworkAttempt call = origin.openReadOnly(
                        GrpcMapping.httpMethod(method),
                        address,
                        new AbortCause(AbortCode.STREAMING_CALL, GrpcMapping.STREAMS_ARE_READ_ONLY))
                .orElseThrow();
        Map<String, String> marker = call.headers();
        copies.setOwn(marker);
        GrpcMapping.replace(headers, marker);
        super.start(
                new SimpleForwardingClientCallListener<>(listener) {
                    private boolean hasHeaders;

                    @Override
                    public void onHeaders(Metadata received) {
                        hasHeaders = true;
                        Status checked = checkParticipant(call, received);
                        if (!checked.isOk()) {
                            throw checked.asRuntimeException();
                        }
                        if (call.scope().snapshot().isPresent()) {
                            requireSnapshot(call, received);
                        }
                        super.onHeaders(received);
                    }

                    @Override
                    public void onMessage(R message) {
                        deliver(() -> listener.onMessage(message));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        Status checked = status.isOk() && !hasHeaders ? checkParticipant(call, trailers) : status;
                        deliver(() -> listener.onClose(result(call, checked, trailers), trailers));
                    }
                },
                headers);
    }

    /** Makes the decision wait for the response to a complete upload, which may report a rejected write. */
    @Override
    public void halfClose() {
        synchronized (this) {
            if (method.getType().serverSendsOneMessage() && !responded && origin.isCurrent()) {
                origin.track(address);
            }
        }
        super.halfClose();
    }

    private void deliver(Runnable callback) {
        synchronized (this) {
            responded = true;
        }
        origin.run(callback);
    }

    /** Fails if the server ignores the read-only marker. */
    private Status checkParticipant(NetworkAttempt call, Metadata headers) {
        if (call.calls().acceptsStubs() || call.onWrite() == null || GrpcMapping.hasMarker(headers)) {
            return Status.OK;
        }
        return GrpcMapping.aborted(CallOpener.reject(
                call.scope(),
                AbortCode.NO_PARTICIPANT,
                CallTarget.of(address) + " does not participate in global transactions, so it may write in this stream."
                        + " Add the starter there, or give up atomicity with concordat.propagation.excluded-hosts"));
    }

    /** Checks the snapshot before the first message, because the application may not read the stream to its end. */
    private static void requireSnapshot(NetworkAttempt call, Metadata headers) {
        Status result = result(call, Status.OK, headers);
        if (!result.isOk()) {
            throw result.asRuntimeException();
        }
    }

    private static Status result(NetworkAttempt call, Status status, Metadata trailers) {
        try {
            call.onResponse(GrpcMapping.httpStatus(status), false, name -> GrpcMapping.values(trailers, name));
            return status;
        } catch (BranchRefusedException e) {
            return GrpcMapping.aborted(e);
        }
    }
}
