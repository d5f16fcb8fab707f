package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.incoming.CallRejectedException;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator.Holder;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.RefusalLog;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Opens, or rejects, the scope of each call that a gRPC server receives. Thread-safe. */
public final class GrpcServerAdapter {

    /** Set while a call has a scope, so that adding the interceptor twice is harmless. */
    private static final Context.Key<Boolean> JOINED = Context.keyWithDefault("concordat-joined", false);

    private final Supplier<Optional<IncomingCalls>> calls;
    private final RefusalLog refusals = new RefusalLog();

    /** At most one thread per open call; idle threads exit. They do not inherit the scope of their creator. */
    private final Executor finisher = Executors.newCachedThreadPool(DaemonThreads.named("concordat-grpc-response"));

    /** {@code calls} is empty without a participant name. */
    public GrpcServerAdapter(Supplier<Optional<IncomingCalls>> calls) {
        this.calls = calls;
    }

    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Optional<IncomingCall> opened;
        try {
            opened = JOINED.get() ? Optional.empty() : open(call, headers);
        } catch (CallRejectedException e) {
            return reject(call, e.problem(), e.problem().rejectionHeaders());
        }
        if (opened.isEmpty()) {
            return AroundListener.ofPlainCall(
                    JOINED.get()
                            ? next.startCall(markStream(call), headers)
                            : new EntryServerCall<>(markStream(call)).start(next, headers));
        }
        Optional<SnapshotHeader> snapshot = opened.get().scope().snapshot();
        Optional<Holder> holder = snapshot.flatMap(calls.get().orElseThrow()::findSnapshotHolder);
        if (holder.isPresent() && call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
            return reject(
                    call,
                    heldElsewhere(holder.get()),
                    Map.of(SnapshotHeader.ECHO, snapshot.orElseThrow().echo()));
        }
        return Contexts.interceptCall(
                Context.current().withValue(JOINED, true),
                call,
                headers,
                (joined, metadata) ->
                        new BranchServerCall<>(joined, opened.get(), finisher, refusals).start(next, metadata));
    }

    private <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, Problem problem, Map<String, String> headers) {
        Map<String, String> fields = new HashMap<>(headers);
        fields.put(GrpcMapping.PROBLEM, problem.slug());
        if (problem.slug().equals(GrpcMapping.HELD_ELSEWHERE)) {
            fields.put(GrpcMapping.INSTANCE, calls.get().orElseThrow().instance());
        }
        Metadata trailers = new Metadata();
        GrpcMapping.replace(trailers, fields);
        call.close(GrpcMapping.status(problem), trailers);
        return new ServerCall.Listener<>() {};
    }

    /** Identifies this server as a participant to the {@link GrpcStreamGuard} of a client that may send more messages. */
    private static <Q, R> ServerCall<Q, R> markStream(ServerCall<Q, R> call) {
        if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return call;
        }
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata headers) {
                super.sendHeaders(GrpcMapping.withMarker(headers));
            }
        };
    }

    private Optional<IncomingCall> open(ServerCall<?, ?> call, Metadata headers) throws CallRejectedException {
        String value = GrpcMapping.value(headers, TransactionHeader.NAME);
        if (value == null) {
            String marker = GrpcMapping.value(headers, ReadOnlyHeader.NAME);
            return marker == null || calls.get().isEmpty()
                    ? Optional.empty()
                    : Optional.of(calls.get().orElseThrow().openReadOnly(marker));
        }
        IncomingCalls incoming = calls.get().orElseThrow(() -> new CallRejectedException(Problem.NOT_A_PARTICIPANT));
        TransactionHeader header = incoming.accept(value);
        if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
            throw new CallRejectedException(new Problem(
                    Problem.NOT_IMPLEMENTED, "branch-refused", "Refused", GrpcMapping.STREAMS_ARE_READ_ONLY));
        }
        CallParameters parameters = CallParameters.parse(value);
        Optional<Holder> holder = incoming.holderLocator().findOtherHolder(header, parameters);
        if (holder.isPresent()) {
            throw new CallRejectedException(heldElsewhere(holder.get()));
        }
        IncomingCall opened = incoming.open(header, parameters);

        if (call.getMethodDescriptor().isSafe()) {
            opened.markSafe();
        }
        return Optional.of(opened);
    }

    private static Problem heldElsewhere(Holder holder) {
        return new Problem(
                Problem.CONFLICT,
                GrpcMapping.HELD_ELSEWHERE,
                "Held by another instance",
                "instance " + holder.instance() + " holds the local transaction of this global transaction"
                        + " open. Nothing was done. Use a channel that reaches every instance (round_robin), or"
                        + " route all calls of one transaction to one instance");
    }
}
