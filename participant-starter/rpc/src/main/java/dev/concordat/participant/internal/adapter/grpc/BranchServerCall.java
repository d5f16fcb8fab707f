package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RemoteCaller;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.RefusalLog;
import dev.concordat.participant.internal.transaction.incoming.RefusalResponse;
import dev.concordat.protocol.SnapshotHeader;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a gRPC handler in the scope of its call, and adds the votes to the trailers. The response is withheld until the
 * handler and its tasks have returned, because a {@code @Transactional} handler calls {@code onCompleted()} before its
 * local transaction prepares. Thread-safe.
 */
final class BranchServerCall<Q, R> extends SimpleForwardingServerCall<Q, R> {

    private static final Logger LOG = LoggerFactory.getLogger(BranchServerCall.class);

    private record Result(Status status, Metadata trailers) {}

    private final IncomingCall call;
    private final Executor finisher;
    private final RefusalLog refusals;
    private final boolean singleResponse;
    private final Context context = Context.current();
    private final List<Runnable> withheld = new CopyOnWriteArrayList<>();
    private @Nullable Thread callbackThread;
    private volatile @Nullable Result result;
    private boolean finishing;
    private boolean sent;
    private ServerCall.Listener<Q> handler = new ServerCall.Listener<>() {};

    /** {@code finisher} waits for the tasks of a handler that responds from another thread. */
    public BranchServerCall(ServerCall<Q, R> delegate, IncomingCall call, Executor finisher, RefusalLog refusals) {
        super(delegate);
        this.call = call;
        this.finisher = finisher;
        this.refusals = refusals;
        this.singleResponse = delegate.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    /** Starts the handler. */
    public ServerCall.Listener<Q> start(ServerCallHandler<Q, R> next, Metadata headers) {
        runInScope(() -> handler = next.startCall(this, headers));
        return new AroundListener<>(handler, this::runInScope) {
            @Override
            public void onCancel() {
                // Bound, so that a stream cannot write what it has received so far outside the transaction.
                try (BranchScope.Binding binding = call.scope().bind()) {
                    super.onCancel();
                } finally {
                    close(Status.CANCELLED, new Metadata());
                }
            }
        };
    }

    @Override
    public void sendHeaders(Metadata headers) {
        Metadata marked = GrpcMapping.withMarker(headers);
        // The caller of a stream may never read its trailers.
        call.scope()
                .snapshot()
                .ifPresent(snapshot -> GrpcMapping.replace(marked, Map.of(SnapshotHeader.ECHO, snapshot.echo())));
        send(() -> super.sendHeaders(marked));
    }

    @Override
    public void sendMessage(R message) {
        send(() -> super.sendMessage(message));
    }

    private void send(Runnable part) {
        if (singleResponse) {
            withheld.add(part);
        } else if (call.rejectedWrite().isPresent()) {
            // The handler has caught the rejection, and must not acknowledge the write.
            close(Status.FAILED_PRECONDITION, new Metadata());
        } else {
            part.run();
        }
    }

    /** An error replaces a success that has not been sent yet, as when the local commit fails. */
    @Override
    public void close(Status status, Metadata trailers) {
        synchronized (this) {
            if (result == null || (!sent && !hasFailed() && !status.isOk())) {
                if (result != null) {
                    withheld.clear();
                }
                result = new Result(status, GrpcMapping.copy(trailers));
            }
            if (!Thread.currentThread().equals(callbackThread)) {
                call.markAsync();
            }
        }
        if (claimFinish()) {
            finisher.execute(context.wrap(this::finish));
        }
    }

    private boolean hasFailed() {
        Result current = result;
        return current != null && !current.status().isOk();
    }

    private synchronized boolean claimFinish() {
        boolean due = result != null && callbackThread == null && !finishing;
        finishing |= due;
        return due;
    }

    private synchronized void setCallbackThread(@Nullable Thread thread) {
        callbackThread = thread;
    }

    private void runInScope(Runnable callback) {
        if (hasFailed()) {
            return;
        }
        setCallbackThread(Thread.currentThread());
        BranchScope.Binding binding = call.scope().bind();
        try (BranchScope.Binding caller = RemoteCaller.bind()) {
            callback.run();
        } catch (RuntimeException | Error e) {
            // gRPC would close the call without the trailers, and the caller could not rule out prepared work.
            if (RefusalResponse.from(e).isEmpty()) {
                LOG.error(
                        "A gRPC handler failed, method={}",
                        getMethodDescriptor().getFullMethodName(),
                        e);
            }
            close(
                    Status.UNKNOWN
                            .withDescription("the handler threw an exception")
                            .withCause(e),
                    new Metadata());
        } finally {
            binding.close();
            setCallbackThread(null);
        }
        if (claimFinish()) {
            finish();
        }
    }

    private synchronized Result takeResult() {
        sent = true;
        return Objects.requireNonNull(result);
    }

    private void finish() {
        call.scope().tasks().awaitAll();
        Result last = takeResult();
        Status status = context.isCancelled() ? Status.CANCELLED : last.status();
        if (!status.isOk()) {
            call.scope().conflicts().onUnhandled(status.getCause());
        }
        Map<String, String> fields = new LinkedHashMap<>();
        try {
            fields.putAll(call.finishWithHeaders(!status.isOk(), GrpcMapping.httpStatus(status), null));
            Optional<Problem> problem = problem(status);
            if (problem.isPresent()) {
                status = GrpcMapping.status(problem.get());
                fields.put(GrpcMapping.PROBLEM, problem.get().slug());
            }
            if (status.isOk() == last.status().isOk()) {
                withheld.forEach(Runnable::run);
            }

        } catch (RuntimeException e) {
            LOG.warn(
                    "Could not send a gRPC response, method={}",
                    getMethodDescriptor().getFullMethodName(),
                    e);
            status = Status.INTERNAL
                    .withDescription("could not send the response")
                    .withCause(e);
        }
        GrpcMapping.replace(last.trailers(), fields);
        // A stream without messages has no headers to carry the marker.
        super.close(status, singleResponse ? last.trailers() : GrpcMapping.withMarker(last.trailers()));
    }

    private Optional<Problem> problem(Status status) {
        Optional<RefusalResponse> refused = RefusalResponse.from(status.getCause());
        refused.ifPresent(refusals::warn);
        return call.rejectedWrite().or(() -> refused.map(RefusalResponse::problem));
    }
}
