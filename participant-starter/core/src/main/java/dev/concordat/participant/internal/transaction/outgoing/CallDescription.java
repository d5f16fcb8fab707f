package dev.concordat.participant.internal.transaction.outgoing;

import org.jspecify.annotations.Nullable;

/** Describes a call for the record of an abort, without its path, which may hold personal data. */
final class CallDescription {

    private CallDescription() {}

    /**
     * Returns a phrase such as "a POST call to stock". The path of a gRPC or Dubbo call is the name of its method.
     *
     * @param method the HTTP method, if known
     */
    static String of(CallTarget target, @Nullable String method, String service) {
        String call = switch (target.scheme()) {
            case CallTarget.GRPC -> "the gRPC call " + operation(target);
            case CallTarget.DUBBO -> "the Dubbo call " + operation(target);
            default -> method == null ? "a call" : "a " + method + " call";
        };
        return call + " to " + service;
    }

    private static String operation(CallTarget target) {
        return target.path().replaceFirst("^/", "");
    }
}
