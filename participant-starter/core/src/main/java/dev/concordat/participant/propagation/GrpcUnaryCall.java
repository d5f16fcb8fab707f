package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.grpc.GrpcMapping;
import io.grpc.Attributes;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A unary gRPC call during a global transaction. The application receives the response only after its votes are recorded.
 * The request is sent again while it reaches instances that do not hold the conversation or snapshot, which have done
 * nothing. Thread-safe.
 */
final class GrpcUnaryCall<Q, R> extends ClientCall<Q, R> {

    private static final int MAX_SENDS = 32;

    private final CallOrigin origin;
    private final URI address;
    private final Function<GrpcAttempts, ClientCall<Q, R>> channel;
    private final Context context = Context.current();
    private final List<Consumer<ClientCall<Q, R>>> operations = new ArrayList<>();

    /** Runs the operations and the repeated sends one at a time, because a {@code ClientCall} is not thread-safe. */
    private final SynchronizationContext sequence = new SynchronizationContext((thread, failure) -> abort(failure));

    private volatile @Nullable ClientCall<Q, R> current;

    GrpcUnaryCall(CallOrigin origin, URI address, Function<GrpcAttempts, ClientCall<Q, R>> channel) {
        this.origin = origin;
        this.address = address;
        this.channel = channel;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        origin.track(address);
        try {
            send(listener, headers, 1);
        } catch (RuntimeException | Error e) {
            origin.release();
            throw e;
        }
    }

    private void send(Listener<R> listener, Metadata headers, int sends) {
        LenientCall first = open();
        GrpcAttempts attempts = new GrpcAttempts(first, this::open);
        Metadata sent = GrpcMapping.copy(headers);
        GrpcMapping.replace(sent, first.headers());
        try {
            ClientCall<Q, R> call = channel.apply(attempts);
            current = call;
            call.start(new Response(listener, headers, attempts, sends), sent);
        } catch (RuntimeException | Error e) {
            first.abandon();
            throw e;
        }
    }

    private LenientCall open() {
        return origin.open(address, null, null).orElseThrow();
    }

    private void perform(Consumer<ClientCall<Q, R>> operation) {
        sequence.execute(() -> {
            operations.add(operation);
            apply(operation);
        });
    }

    private void apply(Consumer<ClientCall<Q, R>> operation) {
        ClientCall<Q, R> call = current;
        if (call != null) {
            operation.accept(call);
        }
    }

    private void abort(Throwable failure) {
        apply(call -> call.cancel("could not send the request", failure));
    }

    @Override
    public void request(int messages) {
        perform(call -> call.request(messages));
    }

    @Override
    public void sendMessage(Q message) {
        perform(call -> call.sendMessage(message));
    }

    @Override
    public void setMessageCompression(boolean enabled) {
        perform(call -> call.setMessageCompression(enabled));
    }

    @Override
    public void halfClose() {
        perform(ClientCall::halfClose);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        perform(call -> call.cancel(message, cause));
    }

    @Override
    public Attributes getAttributes() {
        ClientCall<Q, R> call = current;
        return call == null ? Attributes.EMPTY : call.getAttributes();
    }

    private final class Response extends Listener<R> {
        private final Listener<R> listener;
        private final Metadata requestHeaders;
        private final GrpcAttempts attempts;
        private final int sends;
        private final List<Runnable> withheld = new ArrayList<>();
        private boolean fromParticipant;

        Response(Listener<R> listener, Metadata requestHeaders, GrpcAttempts attempts, int sends) {
            this.listener = listener;
            this.requestHeaders = requestHeaders;
            this.attempts = attempts;
            this.sends = sends;
        }

        @Override
        public void onReady() {
            listener.onReady();
        }

        @Override
        public void onHeaders(Metadata headers) {
            fromParticipant = GrpcMapping.hasMarker(headers);
            withheld.add(() -> listener.onHeaders(headers));
        }

        @Override
        public void onMessage(R message) {
            withheld.add(() -> listener.onMessage(message));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            Optional<BranchRefusedException> refusal = attempts.close(status, fromParticipant, trailers);
            boolean heldElsewhere = !status.isOk()
                    && GrpcMapping.HELD_ELSEWHERE.equals(GrpcMapping.value(trailers, GrpcMapping.PROBLEM));
            if (refusal.isPresent()) {
                fail(refusal.get(), trailers);
            } else if (heldElsewhere && sends < MAX_SENDS) {
                sequence.execute(context.wrap(this::sendAgain));
            } else {
                if (heldElsewhere) {
                    attempts.onHolderNotReached(status);
                }
                origin.run(() -> listener.onClose(deliver(status), trailers));
            }
        }

        private void sendAgain() {
            try {
                send(listener, requestHeaders, sends + 1);
            } catch (RuntimeException e) {
                fail(e, new Metadata());
                return;
            }
            operations.forEach(GrpcUnaryCall.this::apply);
        }

        private void fail(RuntimeException cause, Metadata trailers) {
            origin.run(() -> listener.onClose(GrpcMapping.aborted(cause), trailers));
        }

        private Status deliver(Status status) {
            try {
                withheld.forEach(Runnable::run);
                return status;
            } catch (RuntimeException | Error e) {
                return Status.CANCELLED
                        .withDescription("the response observer threw an exception")
                        .withCause(e);
            }
        }
    }
}
