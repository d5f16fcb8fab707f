package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.NetworkAttempt;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.protocol.ReadOnlyHeader;
import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each attempt of a unary gRPC call its own branch, and counts the votes of the one whose response the application
 * receives. A channel retries and hedges below its interceptors, where only a stream tracer sees the attempts. Thread-safe.
 */
final class GrpcAttempts extends ClientStreamTracer.Factory {

    private static final int FAILED = 500;

    private final Supplier<NetworkAttempt> opener;
    private final NetworkAttempt first;
    private final List<AttemptTracer> attempts = new ArrayList<>();
    private @Nullable BranchRefusedException refusal;
    private boolean closed;
    private final AtomicInteger clientCalls = new AtomicInteger();

    /** {@code opener} opens the attempts after the first. */
    GrpcAttempts(NetworkAttempt first, Supplier<NetworkAttempt> opener) {
        this.first = first;
        this.opener = opener;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        if (info.getPreviousAttempts() == 0 && !info.isTransparentRetry()) {
            clientCalls.incrementAndGet();
        }
        return new AttemptTracer(info.isTransparentRetry());
    }

    private synchronized Map<String, String> open(AttemptTracer attemptTracer) {
        if (!closed) {
            try {
                if (!attempts.isEmpty()) {
                    attemptTracer.call = takeUnprocessed(attemptTracer).orElseGet(opener);
                }
                attempts.add(attemptTracer);
                return attemptTracer.call.headers();
            } catch (BranchRefusedException e) {
                refusal = e;
            }
        }
        // A tracer cannot stop the attempt, but can keep it from writing.
        return Map.of(ReadOnlyHeader.NAME, new ReadOnlyHeader(Duration.ZERO).format());
    }

    /** No server has seen the attempt that a transparent retry replaces, as after GOAWAY, so its branch is used again. */
    private Optional<NetworkAttempt> takeUnprocessed(AttemptTracer retry) {
        Optional<AttemptTracer> replaced = attempts.stream()
                .filter(earlier -> retry.transparentRetry && earlier.ended && earlier.trailers == null)
                .reduce((earlier, later) -> later);
        replaced.ifPresent(attempts::remove);
        return replaced.map(unprocessed -> unprocessed.call);
    }

    /** Closes the call without recording it, if its only attempt was rejected unprocessed. Returns the unused branch then. */
    synchronized Optional<NetworkAttempt> closeUnused() {
        if (attempts.size() != 1 || refusal != null) {
            return Optional.empty();
        }
        closed = true;
        return Optional.of(attempts.get(0).call);
    }

    synchronized void forEach(Consumer<OutgoingCall> action) {
        attempts.forEach(attemptTracer -> action.accept(attemptTracer.call.call()));
    }

    /** Records that the application has failed to process the response. */
    void discard(Throwable failure) {
        forEach(attempt -> attempt.onDiscarded(failure.getClass().getSimpleName()));
    }

    /** Records all attempts, and returns the exception that replaces the call's result, if any. */
    synchronized Optional<BranchRefusedException> close(Status status, boolean fromParticipant, Metadata trailers) {
        closed = true;
        if (attempts.isEmpty()) {
            first.call().nameError("status " + status.getCode());
            first.noteCause(status.getCause());
            // Nothing was sent, so an error says nothing about the server.
            int code = GrpcMapping.httpStatus(status);
            respond(first, code == FAILED ? Problem.UNAVAILABLE : code, fromParticipant, trailers);
        }
        Optional<AttemptTracer> winner = refusal == null ? winner(status, trailers) : Optional.empty();
        for (AttemptTracer attemptTracer : attempts) {
            attemptTracer
                    .call
                    .call()
                    .nameError("status " + (attemptTracer.status.isOk() ? status : attemptTracer.status).getCode());
            Metadata received = attemptTracer.trailers;
            Status own = attemptTracer.status;
            boolean won = winner.equals(Optional.of(attemptTracer));
            if (winner.isPresent() && !won && (received == null || isFromProxy(own, received))) {
                attemptTracer.call.abandon();
            } else if (received != null && own.isOk() && !won && clientCalls.get() > 1) {
                // No hedge, but another call of an inner interceptor. It may be a repeat or further work.
                respond(attemptTracer.call, GrpcMapping.httpStatus(own), false, received);
                attemptTracer.call.call().onDiscarded("an interceptor made a further call; add it outside the channel");
            } else if (received != null) {
                boolean discarded = own.isOk() && !(status.isOk() && won);
                respond(
                        attemptTracer.call,
                        discarded ? FAILED : GrpcMapping.httpStatus(own),
                        fromParticipant && won,
                        received);
            } else {
                attemptTracer.call.onNoResponse((own.getCode() == Status.Code.CANCELLED ? status : own)
                        .getCode()
                        .name());
            }
        }
        if (status.isOk()) {
            ApplicationCall whole = new ApplicationCall();
            forEach(whole::add);
            whole.onSuccess();
        }
        return Optional.ofNullable(refusal);
    }

    private static boolean isFromProxy(Status status, Metadata trailers) {
        return status.getCode() == Status.Code.UNAVAILABLE
                && trailers.keys().stream().noneMatch(name -> name.startsWith("concordat-"));
    }

    /** Fails a consistent read whose call did not reach the holder. An enlisted call is already recorded as failed. */
    void onHolderNotReached(Status status) {
        first.onNoResponse(String.valueOf(status.getDescription()));
    }

    /** Falls back to the last success, in case another interceptor has replaced the trailers. */
    private Optional<AttemptTracer> winner(Status status, Metadata trailers) {
        return attempts.stream()
                .filter(attemptTracer -> attemptTracer.isSourceOf(trailers))
                .findFirst()
                .or(() -> attempts.stream()
                        .filter(attemptTracer -> status.isOk() && attemptTracer.status.isOk())
                        .reduce((earlier, later) -> later));
    }

    private void respond(NetworkAttempt call, int status, boolean fromParticipant, Metadata trailers) {
        try {
            call.onResponse(status, fromParticipant, name -> GrpcMapping.values(trailers, name));
        } catch (BranchRefusedException e) {
            refusal = e;
        }
    }

    private final class AttemptTracer extends ClientStreamTracer {
        private final boolean transparentRetry;
        private NetworkAttempt call = first;
        private volatile boolean ended;

        private volatile @Nullable Metadata original;
        private volatile @Nullable Metadata trailers;
        /** An attempt that is still open when its call closes is being canceled. */
        private volatile Status status = Status.CANCELLED;

        AttemptTracer(boolean transparentRetry) {
            this.transparentRetry = transparentRetry;
        }

        boolean isSourceOf(Metadata delivered) {
            return delivered.equals(original);
        }

        @Override
        public void streamCreated(Attributes transport, Metadata headers) {
            GrpcMapping.replace(headers, open(this));
        }

        @Override
        public void inboundTrailers(Metadata received) {
            original = received;
            trailers = GrpcMapping.copy(received);
        }

        @Override
        public void streamClosed(Status result) {
            status = result;
            ended = true;
        }
    }
}
