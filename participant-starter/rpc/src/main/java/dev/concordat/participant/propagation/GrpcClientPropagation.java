package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.grpc.GrpcClientAdapter;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import org.springframework.core.PriorityOrdered;

/**
 * Propagates the global transaction through a gRPC channel. Channel beans and the channels of Spring gRPC get this bean
 * automatically. Add it to any other channel with {@code ManagedChannelBuilder.intercept}, after all other interceptors
 * so that it runs first. The host lists are matched against {@code authority/service/method}. Thread-safe.
 */
public final class GrpcClientPropagation implements ClientInterceptor, PriorityOrdered {

    private final GrpcClientAdapter adapter;

    /** Creates an interceptor that opens its calls with {@code calls}. */
    public GrpcClientPropagation(OutgoingCalls calls) {
        this.adapter = new GrpcClientAdapter(calls.opener());
    }

    /** Runs first, because another interceptor may continue on a thread without the transaction context. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return adapter.interceptCall(method, options, next);
    }
}
