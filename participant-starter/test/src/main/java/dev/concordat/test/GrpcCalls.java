package dev.concordat.test;

import io.grpc.ClientInterceptor;

/** Performs gRPC calls as branches of a {@link CallerTransaction}. */
public interface GrpcCalls {

    /** Returns an interceptor for {@code stub.withInterceptors(...)}. Wait for each call before the next. */
    ClientInterceptor interceptor();
}
