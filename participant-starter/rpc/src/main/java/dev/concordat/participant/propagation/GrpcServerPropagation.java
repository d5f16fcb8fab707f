package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.grpc.GrpcServerAdapter;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.core.PriorityOrdered;

/**
 * Makes the calls that a gRPC server receives join the caller's global transaction. Spring gRPC applies this bean
 * automatically. Add it to a hand-built server with {@code ServerBuilder.intercept}, after all other interceptors so
 * that it runs first. Thread-safe.
 */
public final class GrpcServerPropagation implements ServerInterceptor, PriorityOrdered {

    private final GrpcServerAdapter adapter;

    /** For the auto-configuration; applications inject the bean. {@code calls} is empty without a participant name. */
    public GrpcServerPropagation(Supplier<Optional<IncomingCalls>> calls) {
        this.adapter = new GrpcServerAdapter(calls);
    }

    /** Runs before Spring gRPC's exception handlers and security, whose responses need the trailers too. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return adapter.interceptCall(call, headers, next);
    }
}
