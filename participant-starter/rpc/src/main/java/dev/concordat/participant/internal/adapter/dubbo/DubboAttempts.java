package dev.concordat.participant.internal.adapter.dubbo;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.HolderSearch;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.RpcException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Gives each attempt of one call its own branch, and records its result. A cluster retries below its filters, and may do so
 * on other threads. Thread-safe.
 */
final class DubboAttempts {

    private static final Logger LOG = LoggerFactory.getLogger(DubboAttempts.class);

    private final DubboConsumer consumer;
    private final URL reference;
    private final @Nullable BranchScope scope = BranchScope.current().orElse(null);
    private final Thread caller = Thread.currentThread();
    private final HolderSearch search = new HolderSearch();
    private final List<OutgoingCall> opened = new CopyOnWriteArrayList<>();
    private final Set<String> missed = ConcurrentHashMap.newKeySet();

    /** The branch of an attempt that another instance than the holder has rejected unprocessed. */
    private volatile @Nullable OutgoingCall unused;

    private volatile boolean searching;
    private volatile @Nullable RuntimeException refusal;
    private volatile boolean local;
    private volatile boolean ended;

    /** Call this on the application's thread. */
    DubboAttempts(DubboConsumer consumer, URL reference) {
        this.consumer = consumer;
        this.reference = reference;
    }

    /** Makes one attempt. */
    Result invoke(Invoker<?> provider, Invocation invocation) {
        DubboAttachments.removeFrom(invocation.getObjectAttachments());
        DubboAttachments.removeFrom(RpcContext.getClientAttachment().getObjectAttachments());
        DubboTarget target = DubboTarget.of(provider, invocation);
        Optional<OutgoingCall> call;
        try {
            call = open(target, invocation);
        } catch (RuntimeException e) {
            // A cluster would retry or swallow a thrown exception.
            refusal = e;
            return AsyncRpcResult.newDefaultAsyncResult(e, invocation);
        }
        return call.isEmpty() ? provider.invoke(invocation) : send(call.get(), target, provider, invocation);
    }

    private Optional<OutgoingCall> open(DubboTarget target, Invocation invocation) {
        if (consumer.isLocal(target, invocation)) {
            local = scope != null;
            if (local) {
                invocation.setObjectAttachment(DubboAttachments.SCOPE, scope);
            }
            return Optional.empty();
        }
        if (scope == null) {
            return caller.equals(Thread.currentThread()) ? consumer.openWithoutScope(target) : Optional.empty();
        }
        if (!consumer.carries(target)) {
            return Optional.empty();
        }
        Optional<String> obstacle = target.obstacle(reference, invocation);
        if (obstacle.isPresent()) {
            throw DubboConsumer.refuse(scope, target, obstacle.get());
        }
        if (ended) {
            LOG.warn("Dropped the background retry of a Dubbo call in a global transaction, method={}", target);
            throw new BranchRefusedException(scope.transaction(), "the call to " + target + " has already returned");
        }
        OutgoingCall reused = unused;
        unused = null;
        return Optional.of(reused == null ? consumer.open(scope, target) : reused);
    }

    private Result send(OutgoingCall call, DubboTarget target, Invoker<?> provider, Invocation invocation) {
        opened.add(call);
        invocation.setAttachment(DubboAttachments.key(call.headerName()), call.header());
        String application = invocation.getAttachment(CommonConstants.REMOTE_APPLICATION_KEY);
        // The tri protocol prefers the attachment 'application' as the caller's name.
        if (application != null && invocation.getAttachment(CommonConstants.APPLICATION_KEY) == null) {
            invocation.setAttachment(DubboAttachments.CALLER, application);
        }
        Result result;
        try {
            result = provider.invoke(invocation);
        } catch (RuntimeException | Error e) {
            recordFailure(call, target, e);
            throw e;
        }
        boolean failsOver = ((AsyncRpcResult) result).getResponseFuture().isDone()
                && DubboTarget.clusterOf(reference).equals("failover");
        // Read first, because recording removes the attachments.
        boolean thrown = failsOver && hasResponse(result) && result.getAttachment(DubboAttachments.THROWN) != null;
        result.whenCompleteWithContext((response, failure) -> {
            if (failure == null) {
                record(call, target, response);
            } else {
                recordFailure(call, target, failure);
            }
        });
        if (thrown && hasResponse(result) && result.getException() instanceof RpcException rejected) {
            throw rejected;
        }
        if (failsOver && isOverload(result)) {
            // An instance that shuts down responds like this while it is still registered.
            throw new RpcException(
                    RpcException.LIMIT_EXCEEDED_EXCEPTION, result.getException().getMessage(), result.getException());
        }
        return result;
    }

    /** Takes only a failure of this consumer. An exception in a result may be the provider's, whose causes prove nothing. */
    private static void recordFailure(OutgoingCall call, DubboTarget target, Throwable failure) {
        // The tri protocol connects in the background, and reports a missing connection only by this message.
        String unavailable = "UNAVAILABLE : upstream " + target.provider().getAddress() + " is unavailable";
        boolean unconnected = unavailable.equals(
                NestedExceptionUtils.getMostSpecificCause(failure).getMessage());
        call.noteCause(unconnected ? new ConnectException(unavailable) : failure);
        call.onNoResponse(describe(failure));
    }

    private static boolean hasResponse(Result completed) {
        return !((AsyncRpcResult) completed).getResponseFuture().isCompletedExceptionally();
    }

    private static boolean isOverload(Result result) {
        return hasResponse(result)
                && result.getException() instanceof BranchRefusedException refused
                && refused.isOverload();
    }

    private void record(OutgoingCall call, DubboTarget target, Result response) {
        DubboAttachments received = DubboAttachments.takeFrom(response.getObjectAttachments());
        Throwable exception = response.getException();
        if (received.isEmpty() && exception instanceof RpcException) {
            call.onNoResponse(describe(exception));
            return;
        }
        String problem = received.get(DubboAttachments.PROBLEM);
        String status = received.get(DubboAttachments.STATUS);
        if (problem != null && exception != null) {
            response.setException(toException(call.scope(), target, status, exception));
        }
        if (DubboAttachments.HELD_ELSEWHERE.equals(problem)) {
            missed.add(target.provider().getAddress());
            unused = call;
            searching = search.onMiss(received.get(DubboAttachments.INSTANCE));
            return;
        }
        boolean failed = exception != null || (status != null && !isStatus(status, DubboAttachments.SUCCEEDED));
        call.nameError(exception == null ? "an error" : exception.getClass().getName());
        try {
            call.onResponse(failed ? DubboAttachments.FAILED : DubboAttachments.SUCCEEDED, received::values);
        } catch (BranchRefusedException e) {
            response.setException(e);
        }
    }

    private static BranchRefusedException toException(
            BranchScope scope, DubboTarget target, @Nullable String status, Throwable problem) {
        String message = "the provider of " + target + " refused the call: " + problem.getMessage();
        return isStatus(status, Problem.UNAVAILABLE)
                ? BranchRefusedException.overloaded(scope.transaction(), message, null)
                : new BranchRefusedException(scope.transaction(), message);
    }

    private static boolean isStatus(@Nullable String received, int status) {
        return Integer.toString(status).equals(received);
    }

    /** Dubbo's messages contain the provider's URL, which may hold a token. */
    private static String describe(Throwable failure) {
        return failure instanceof RpcException rpc && rpc.isTimeout()
                ? "Dubbo's timeout has passed"
                : failure.getClass().getSimpleName();
    }

    /** Returns once whether the last attempt has missed the holder, and another one should be made. */
    boolean takeMiss() {
        boolean again = searching && scope != null && !scope.timeLeft().isZero();
        searching = false;
        return again;
    }

    /** Whether the call has ended, and this is the thread that made it. */
    boolean hasReturnedToCaller() {
        return ended && caller.equals(Thread.currentThread());
    }

    boolean hasMissed(Invoker<?> provider) {
        return missed.contains(provider.getUrl().getAddress());
    }

    /** Whether the call runs in the transaction of the application's thread. */
    boolean participates() {
        return local || (scope != null && !opened.isEmpty());
    }

    /** Throws the exception for which the starter has not sent the call, if there is one. */
    void throwIfRefused() {
        RuntimeException refused = refusal;
        if (refused != null) {
            throw refused;
        }
    }

    /** Records what the application receives: a result, or this failure. */
    void end(@Nullable Throwable failure) {
        ended = true;
        OutgoingCall rejected = unused;
        unused = null;
        if (rejected != null && rejected.isEnlisted()) {
            rejected.recordVotes(Problem.CONFLICT, List.of(""));
        } else if (rejected != null) {
            rejected.onNoResponse("it did not reach the instance that holds the snapshot");
        }
        ApplicationCall whole = new ApplicationCall();
        opened.forEach(whole::add);
        if (failure == null) {
            whole.onSuccess();
        } else {
            whole.markConflict(failure);
            whole.discard(describe(failure));
        }
    }
}
