package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallOrigin;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Chooses how each call of a gRPC channel carries the global transaction. Thread-safe. */
public final class GrpcClientAdapter {

    /** Set on a call that propagates, so that adding the interceptor twice is harmless. */
    private static final CallOptions.Key<Boolean> PROPAGATED =
            CallOptions.Key.createWithDefault("concordat-propagated", false);

    private final CallOpener calls;

    public GrpcClientAdapter(CallOpener calls) {
        this.calls = calls;
    }

    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        AtomicBoolean probe = options.getOption(GrpcMapping.PROBE);
        if (probe != null) {
            probe.set(true);
            return next.newCall(method, options);
        }
        Optional<CallOrigin> origin = CallOrigin.current(calls);
        if (origin.isEmpty() && !options.getOption(PROPAGATED)) {
            calls.checkWithoutScope(() -> address(method, options, next));
        }
        boolean unary = method.getType() == MethodDescriptor.MethodType.UNARY;
        if (options.getOption(PROPAGATED)) {
            return next.newCall(method, options);
        }
        GrpcCopiedHeaders copies = new GrpcCopiedHeaders(
                CopiedHeaders.of(calls, origin.map(CallOrigin::scope).orElse(null)));
        if (origin.isEmpty() && unary) {
            return next.newCall(method, copies.addTo(options));
        }
        URI address = address(method, options, next);
        if (calls.isExcluded(address)) {
            return next.newCall(method, copies.addTo(options));
        }
        CallOptions marked = options.withOption(PROPAGATED, true);
        if (unary) {
            return new GrpcUnaryCall<>(
                    origin.orElseThrow(),
                    GrpcMapping.httpMethod(method),
                    address,
                    attempts -> next.newCall(method, marked.withStreamTracerFactory(attempts)));
        }
        ClientCall<Q, R> stream = next.newCall(method, copies.addTo(marked));
        if (origin.isPresent()) {
            stream = new GrpcStreamingCall<>(origin.get(), address, method, copies, stream);
        }
        return new GrpcStreamGuard<>(origin.orElse(null), address, stream);
    }

    private static URI address(MethodDescriptor<?, ?> method, CallOptions options, Channel channel) {
        String authority = Objects.requireNonNullElseGet(options.getAuthority(), channel::authority);
        return CallTarget.parse("grpc://" + authority + "/" + method.getFullMethodName());
    }
}
