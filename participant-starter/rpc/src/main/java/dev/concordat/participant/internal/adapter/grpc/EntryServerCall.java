package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import io.grpc.Context;
import io.grpc.Context.CancellationListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A call from outside any global transaction, whose handler may begin one. What the handler sends in that transaction is
 * withheld until the transaction has committed and the handler has returned, and is otherwise replaced by an error. An error
 * status or a cancellation aborts the transaction. Thread-safe.
 */
final class EntryServerCall<Q, R> extends SimpleForwardingServerCall<Q, R> {

    private record Result(Status status, Metadata trailers) {}

    private final Context context = Context.current();
    private final boolean singleResponse;
    private final Queue<Runnable> withheld = new ArrayDeque<>();
    private final Set<BranchScope> undecided = new HashSet<>();
    private @Nullable Result result;
    private @Nullable Throwable failure;
    private @Nullable Thread callbackThread;

    /** The scope of the callback thread before the handler ran; that of an in-process caller. */
    private @Nullable BranchScope callerScope;

    private boolean withholding;
    private boolean awaitsCallback;
    private boolean releasing;
    private boolean closed;

    public EntryServerCall(ServerCall<Q, R> delegate) {
        super(delegate);
        this.singleResponse = delegate.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    /** Starts the handler. */
    public ServerCall.Listener<Q> start(ServerCallHandler<Q, R> next, Metadata headers) {
        return new AroundListener<>(next.startCall(this, headers), this::runCallback);
    }

    @Override
    public void sendHeaders(Metadata headers) {
        send(() -> super.sendHeaders(headers));
    }

    @Override
    public void sendMessage(R message) {
        send(() -> super.sendMessage(message));
    }

    /** A stream's messages wait only for its own handler's writes: any transaction may notify subscribers. */
    private void send(Runnable part) {
        synchronized (this) {
            transaction()
                    .filter(scope -> singleResponse || (isCallbackThread() && !scope.isReadOnly()))
                    .ifPresent(this::withholdFor);
            if (withholding) {
                if (!closed) {
                    withheld.add(part);
                }
                return;
            }
        }
        part.run();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        boolean direct;
        synchronized (this) {
            if (status.isOk() || singleResponse || isCallbackThread()) {
                transaction().ifPresent(this::withholdFor);
            }
            direct = !withholding;
            if (!direct && (result == null || (result.status().isOk() && !status.isOk()))) {
                result = new Result(status, trailers);
            }
            if (!status.isOk()) {
                undecided.forEach(scope -> abort(scope, "the gRPC handler responded with " + status.getCode()));
            }
        }
        if (direct) {
            super.close(status, trailers);
        }
    }

    /** Returns the transaction that this service has begun and this thread runs in. */
    private Optional<BranchScope> transaction() {
        return BranchScope.current()
                .filter(scope -> !scope.equals(callerScope)
                        && scope.completion()
                                .outcome()
                                .filter(outcome -> !outcome.isDone())
                                .isPresent());
    }

    private boolean isCallbackThread() {
        return Thread.currentThread().equals(callbackThread);
    }

    private void withholdFor(BranchScope scope) {
        withholding = true;
        awaitsCallback |= callbackThread != null;
        if (!undecided.add(scope)) {
            return;
        }
        CancellationListener onCancel = canceled -> abort(scope, "the gRPC call was canceled");
        if (isCallbackThread()) {
            context.addListener(onCancel, Runnable::run);
        }
        var unused = scope.completion().outcome().orElseThrow().whenComplete((nothing, thrown) -> {
            context.removeListener(onCancel);
            onOutcome(scope, thrown);
        });
    }

    private static void abort(BranchScope scope, String detail) {
        if (!scope.isReadOnly() && !scope.branches().isSealed()) {
            scope.branches().setRollbackOnly(AbortCode.REQUESTED, detail);
        }
    }

    private void onOutcome(BranchScope scope, @Nullable Throwable thrown) {
        synchronized (this) {
            undecided.remove(scope);
            failure = failure == null ? thrown : failure;
        }
        release();
    }

    private void runCallback(Runnable callback) {
        synchronized (this) {
            callbackThread = Thread.currentThread();
            callerScope = BranchScope.current().orElse(null);
        }
        try {
            callback.run();
        } catch (RuntimeException | Error e) {
            if (!onHandlerFailure(e)) {
                throw e;
            }
        } finally {
            synchronized (this) {
                callbackThread = null;
                awaitsCallback = false;
            }
            release();
        }
    }

    /** Returns whether the exception is only the abort that the handler's own error status has caused. */
    private synchronized boolean onHandlerFailure(Throwable thrown) {
        if (!withholding) {
            return false;
        }
        failure = failure == null ? thrown : failure;
        return thrown instanceof GlobalTransactionAbortedException
                && result != null
                && !result.status().isOk();
    }

    /** Sends without the lock, because a transport may call back on this thread. */
    private void release() {
        synchronized (this) {
            if (!withholding || releasing) {
                return;
            }
            releasing = true;
        }
        for (Runnable part = nextPart(); part != null; part = nextPart()) {
            try {
                part.run();
            } catch (RuntimeException e) {
                synchronized (this) {
                    failure = e;
                }
            }
        }
    }

    private synchronized @Nullable Runnable nextPart() {
        if (closed || awaitsCallback || !undecided.isEmpty()) {
            releasing = false;
            return null;
        }
        if (failure != null) {
            withheld.clear();
            if (result == null || result.status().isOk() || isUnmappedAbort(result.status())) {
                result = new Result(statusOf(failure), new Metadata());
            }
        }
        Result last = result;
        if (!withheld.isEmpty()) {
            return withheld.remove();
        }
        if (last == null) {
            withholding = false;
            releasing = false;
            return null;
        }
        closed = true;
        return () -> super.close(last.status(), last.trailers());
    }

    /** Spring gRPC closes the call with this status if no exception handler maps the abort. */
    private static boolean isUnmappedAbort(Status status) {
        return status.getCode() == Status.Code.UNKNOWN
                && status.getDescription() == null
                && status.getCause() instanceof GlobalTransactionAbortedException;
    }

    private static Status statusOf(Throwable failure) {
        if (failure instanceof GlobalTransactionAbortedException aborted) {
            return Status.ABORTED.withDescription("the global transaction aborted: " + aborted.reason());
        }
        return Status.UNKNOWN
                .withDescription(
                        failure instanceof UnknownOutcomeException
                                ? "the outcome of the global transaction is unknown"
                                : "the handler failed")
                .withCause(failure);
    }
}
