package dev.concordat.verification.boot42;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** An application's interceptor that runs before the starter's, as on a stub or from a channel customizer. */
enum OuterInterceptor implements ClientInterceptor {
    FORWARDS,
    REPLACES_STATUS,
    DROPS_MESSAGE,
    HIDES_ERROR,
    REPEATS;

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        if (this == REPEATS) {
            return new RepeatingCall<>(() -> next.newCall(method, options));
        }
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(change(listener, method), headers);
            }
        };
    }

    private <R> ClientCall.Listener<R> change(ClientCall.Listener<R> listener, MethodDescriptor<?, R> method) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(R message) {
                if (OuterInterceptor.this != DROPS_MESSAGE) {
                    listener.onMessage(message);
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (OuterInterceptor.this == HIDES_ERROR && !status.isOk()) {
                    listener.onMessage(method.parseResponse(InputStream.nullInputStream()));
                    listener.onClose(Status.OK, new Metadata());
                    return;
                }
                listener.onClose(OuterInterceptor.this == REPLACES_STATUS ? Status.INTERNAL : status, trailers);
            }
        };
    }

    /** Ignores the first response, and sends the request again. */
    private static final class RepeatingCall<Q, R> extends SimpleForwardingClientCall<Q, R> {

        private final Supplier<ClientCall<Q, R>> calls;
        private final List<Q> requests = new ArrayList<>();
        private Listener<R> stub = new Listener<>() {};

        RepeatingCall(Supplier<ClientCall<Q, R>> calls) {
            super(calls.get());
            this.calls = calls;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            stub = listener;
            super.start(
                    new Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ClientCall<Q, R> again = calls.get();
                            again.start(stub, new Metadata());
                            again.request(2);
                            requests.forEach(again::sendMessage);
                            again.halfClose();
                        }
                    },
                    headers);
        }

        @Override
        public void sendMessage(Q message) {
            requests.add(message);
            super.sendMessage(message);
        }
    }
}
