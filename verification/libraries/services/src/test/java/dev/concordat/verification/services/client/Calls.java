package dev.concordat.verification.services.client;

import dev.concordat.verification.services.plan.Service.Client;
import java.net.URI;

/** Calls the callee, and throws if the call fails. */
public interface Calls {

    /** Returns the class to register for a library. */
    static Class<? extends Calls> bean(Client client) {
        return switch (client) {
            case REST_CLIENT -> RestClientCalls.class;
            case WEB_CLIENT -> WebClientCalls.class;
            case FEIGN -> FeignCalls.class;
            case RETROFIT -> RetrofitCalls.class;
            case GRPC -> GrpcCalls.class;
            case DUBBO -> DubboCalls.class;
        };
    }

    String call(URI url);

    /** Makes the second call when the first has responded, in a callback if the library has them. */
    default String chain(URI first, URI second) {
        call(first);
        return call(second);
    }
}
