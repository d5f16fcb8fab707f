package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.grpc.GrpcMapping;
import dev.concordat.participant.internal.incoming.Problem;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each attempt of a unary gRPC call its own branch, and counts the votes of the one whose response the application
 * receives. A channel retries and hedges below its interceptors, where only a stream tracer sees the attempts. Thread-safe.
 */
final class GrpcAttempts extends ClientStreamTracer.Factory {

    private static final int FAILED = 500;

    private final Supplier<LenientCall> opener;
    private final LenientCall first;
    private final List<AttemptTracer> attempts = new ArrayList<>();
    private @Nullable BranchRefusedException refusal;
    private boolean closed;

    /** {@code opener} opens the attempts after the first. */
    GrpcAttempts(LenientCall first, Supplier<LenientCall> opener) {
        this.first = first;
        this.opener = opener;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new AttemptTracer(info.isTransparentRetry());
    }

    private synchronized Map<String, String> open(AttemptTracer attemptTracer) {
        if (!closed) {
            try {
                if (!attempts.isEmpty()) {
                    attemptTracer.call = opener.get();
                    attempts.get(attempts.size() - 1).unprocessed = attemptTracer.transparentRetry;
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

    /** Records all attempts, and returns the exception that replaces the call's result, if any. */
    synchronized Optional<BranchRefusedException> close(Status status, boolean fromParticipant, Metadata trailers) {
        closed = true;
        if (attempts.isEmpty()) {
            // Nothing was sent, so an error says nothing about the server.
            int code = GrpcMapping.httpStatus(status);
            respond(first, code == FAILED ? Problem.UNAVAILABLE : code, fromParticipant, trailers);
        }
        Optional<AttemptTracer> winner = refusal == null ? winner(status, trailers) : Optional.empty();
        for (AttemptTracer attemptTracer : attempts) {
            Metadata received = attemptTracer.trailers;
            Status own = attemptTracer.status;
            if (received != null) {
                boolean won = winner.equals(Optional.of(attemptTracer));
                boolean discarded = own.isOk() && !(status.isOk() && won);
                respond(
                        attemptTracer.call,
                        discarded ? FAILED : GrpcMapping.httpStatus(own),
                        fromParticipant && won,
                        received);
            } else if (attemptTracer.unprocessed || (winner.isPresent() && own.getCode() == Status.Code.CANCELLED)) {
                attemptTracer.call.abandon();
            } else {
                attemptTracer.call.onNoResponse((own.getCode() == Status.Code.CANCELLED ? status : own)
                        .getCode()
                        .name());
            }
        }
        return Optional.ofNullable(refusal);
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

    private void respond(LenientCall call, int status, boolean fromParticipant, Metadata trailers) {
        try {
            call.onResponse(status, fromParticipant, name -> GrpcMapping.values(trailers, name));
        } catch (BranchRefusedException e) {
            refusal = e;
        }
    }

    private final class AttemptTracer extends ClientStreamTracer {
        private final boolean transparentRetry;
        private LenientCall call = first;
        /** Whether gRPC knows that the server's application never saw this attempt. */
        private boolean unprocessed;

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
        }
    }
}
