package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.outgoing.CallOrigin;
import dev.concordat.participant.internal.transaction.outgoing.HolderSearch;
import dev.concordat.participant.internal.transaction.outgoing.NetworkAttempt;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A unary gRPC call during a global transaction. The application receives the response only after its votes are recorded.
 * The request is sent again while it reaches instances that do not hold the conversation or snapshot, which have done
 * nothing. Thread-safe.
 */
final class GrpcUnaryCall<Q, R> extends ClientCall<Q, R> {

    private final CallOrigin origin;
    private final String method;
    private final URI address;
    private final HolderSearch search = new HolderSearch();
    private final Function<GrpcAttempts, ClientCall<Q, R>> channel;
    private final Context context = Context.current();
    private final List<Consumer<ClientCall<Q, R>>> operations = new ArrayList<>();

    /** Runs the operations and the repeated sends one at a time, because a {@code ClientCall} is not thread-safe. */
    private final SynchronizationContext sequence = new SynchronizationContext((thread, failure) -> abort(failure));

    private volatile @Nullable ClientCall<Q, R> current;
    private volatile boolean canceled;
    private volatile Optional<GrpcStubResult<?>> stub = Optional.empty();

    GrpcUnaryCall(CallOrigin origin, String method, URI address, Function<GrpcAttempts, ClientCall<Q, R>> channel) {
        this.origin = origin;
        this.method = method;
        this.address = address;
        this.channel = channel;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        stub = GrpcStubResult.above(listener);
        origin.track(address);
        try {
            send(listener, headers, open());
        } catch (Throwable e) {
            origin.release();
            throw e;
        }
    }

    private void send(Listener<R> listener, Metadata headers, NetworkAttempt first) {
        GrpcAttempts attempts = new GrpcAttempts(first, this::open);
        Metadata sent = GrpcMapping.copy(headers);
        GrpcMapping.replace(sent, first.headers());
        try {
            ClientCall<Q, R> call = channel.apply(attempts);
            current = call;
            call.start(new Response(listener, headers, attempts), sent);
        } catch (Throwable e) {
            first.abandon();
            throw e;
        }
    }

    private NetworkAttempt open() {
        return origin.open(method, address, null, null).orElseThrow();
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
        canceled = true;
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

        private final List<Runnable> withheld = new ArrayList<>();
        private boolean fromParticipant;
        private int messages;

        Response(Listener<R> listener, Metadata requestHeaders, GrpcAttempts attempts) {
            this.listener = listener;
            this.requestHeaders = requestHeaders;
            this.attempts = attempts;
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
            messages++;
            withheld.add(() -> listener.onMessage(message));
        }

        @Override
        public void onClose(Status received, Metadata trailers) {
            boolean heldElsewhere = !received.isOk()
                    && GrpcMapping.HELD_ELSEWHERE.equals(GrpcMapping.value(trailers, GrpcMapping.PROBLEM));
            boolean again = heldElsewhere
                    && !canceled
                    && !origin.scope().timeLeft().isZero()
                    && search.onMiss(GrpcMapping.value(trailers, GrpcMapping.INSTANCE));
            Optional<NetworkAttempt> unused = again ? attempts.closeUnused() : Optional.empty();
            if (unused.isPresent()) {
                sendAgain(unused::orElseThrow);
                return;
            }
            Status status = result(received);
            Optional<BranchRefusedException> refusal = attempts.close(status, fromParticipant, trailers);
            stub.ifPresent(result -> attempts.forEach(attempt -> result.add(attempt, address)));
            if (refusal.isPresent()) {
                fail(refusal.get(), trailers);
            } else if (again) {
                sendAgain(GrpcUnaryCall.this::open);
            } else {
                if (heldElsewhere) {
                    attempts.onHolderNotReached(status);
                }
                origin.run(() -> close(status, trailers));
            }
        }

        /** Returns the status that the application will see. A stub reports a success without exactly one message as an error. */
        private Status result(Status received) {
            if (!received.isOk()) {
                return received;
            }
            if (canceled) {
                return Status.CANCELLED.withDescription("the call was canceled before its response was delivered");
            }
            return messages == 1
                    ? Status.OK
                    : Status.INTERNAL.withDescription("a unary call received " + messages + " responses");
        }

        private void sendAgain(Supplier<NetworkAttempt> branch) {
            sequence.execute(context.wrap(() -> {
                try {
                    send(listener, requestHeaders, branch.get());
                } catch (Exception e) {
                    fail(e, new Metadata());
                    return;
                }
                operations.forEach(GrpcUnaryCall.this::apply);
            }));
        }

        private void close(Status status, Metadata trailers) {
            try {
                listener.onClose(deliver(status), trailers);
            } catch (Throwable e) {
                attempts.discard(e);
                throw e;
            }
        }

        private void fail(Exception cause, Metadata trailers) {
            origin.run(() -> listener.onClose(GrpcMapping.aborted(cause), trailers));
        }

        private Status deliver(Status status) {
            try {
                withheld.forEach(Runnable::run);
                return status;
            } catch (Throwable e) {
                attempts.discard(e);
                return Status.CANCELLED
                        .withDescription("the response observer threw an exception")
                        .withCause(e);
            }
        }
    }
}
