package dev.concordat.participant.internal.adapter.dubbo;

import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.RemoteCaller;
import dev.concordat.participant.internal.transaction.context.TaskResult.Delivery;
import dev.concordat.participant.internal.transaction.incoming.CallRejectedException;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.incoming.Problem;
import dev.concordat.participant.internal.transaction.incoming.RefusalLog;
import dev.concordat.participant.internal.transaction.incoming.RefusalResponse;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.AppResponse;
import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.model.ModuleModel;

/**
 * Runs a provider's method in the transaction of its caller, and attaches the votes to its result. It runs before the filters that
 * reject calls, whose responses need the votes too. Thread-safe.
 */
@Activate(group = CommonConstants.PROVIDER, order = Integer.MIN_VALUE + 1_000)
public final class DubboProviderFilter implements Filter {

    private static final Set<String> TRIPLE = Set.of("tri", "grpc");
    private static final String FORWARDED = "forwarded";

    private final Supplier<Optional<DubboContext>> context;
    private final RefusalLog refusals = new RefusalLog();

    /** Waits for the tasks of an asynchronous method, one of which completes its future. Idle threads exit. */
    private final Executor finisher = Executors.newCachedThreadPool(DaemonThreads.named("concordat-dubbo-response"));

    /** Dubbo creates one instance per module. */
    public DubboProviderFilter(ModuleModel module) {
        context = DubboContext.finder(module);
    }

    @Override
    public Result invoke(Invoker<?> service, Invocation invocation) {
        DubboContext found = context.get().orElse(null);
        if (found == null) {
            return service.invoke(invocation);
        }
        DubboAttachments received = DubboAttachments.takeFrom(invocation.getObjectAttachments());
        DubboAttachments.removeFrom(RpcContext.getServerAttachment().getObjectAttachments());
        try (BranchScope.Binding caller = RemoteCaller.bind()) {
            Optional<IncomingCall> call = open(found, received, invocation);
            if (call.isEmpty()) {
                try (BranchScope.Binding binding = bindWithoutCall(received)) {
                    return service.invoke(invocation);
                }
            }
            return forProtocol(run(call.get(), service, invocation), service, invocation);
        } catch (CallRejectedException e) {
            throw rejection(e, reject(found, e.problem(), invocation), service, invocation);
        }
    }

    private static RpcException rejection(
            Throwable cause, AppResponse response, Invoker<?> service, Invocation invocation) {
        AsyncRpcResult result = AsyncRpcResult.newDefaultAsyncResult(response, invocation);
        return new DubboRejectionProtocol.Rejection(cause, forProtocol(result, service, invocation));
    }

    private static Result forProtocol(AsyncRpcResult result, Invoker<?> service, Invocation invocation) {
        return TRIPLE.contains(service.getUrl().getProtocol()) ? new DubboTripleResult(result, invocation) : result;
    }

    /** Binding no scope shows that the thread has not lost one. A call from the same application keeps its scope. */
    private static BranchScope.Binding bindWithoutCall(DubboAttachments received) {
        if (BranchScope.current().isPresent()) {
            return () -> {};
        }
        return received.scope()
                .map(scope -> CapturedContext.beginTaskIn(scope, Delivery.NONE))
                .orElseGet(BranchScope::bindNone);
    }

    private static Optional<IncomingCall> open(DubboContext context, DubboAttachments received, Invocation invocation)
            throws CallRejectedException {
        String value = received.get(TransactionHeader.NAME);
        if (value == null) {
            String marker = received.get(ReadOnlyHeader.NAME);
            return marker == null || context.incoming().isEmpty()
                    ? Optional.empty()
                    : Optional.of(openReadOnly(context.incoming().orElseThrow(), marker, received, invocation));
        }
        IncomingCalls calls =
                context.incoming().orElseThrow(() -> new CallRejectedException(Problem.NOT_A_PARTICIPANT));
        TransactionHeader header = calls.accept(value);
        requireDirectUnaryCall(received, invocation);
        CallParameters parameters = CallParameters.parse(value);
        requireNoOther(calls.holderLocator().findOtherHolder(header, parameters));
        return Optional.of(calls.open(header, parameters));
    }

    private static IncomingCall openReadOnly(
            IncomingCalls calls, String marker, DubboAttachments received, Invocation invocation)
            throws CallRejectedException {
        IncomingCall call = calls.openReadOnly(marker);
        Optional<SnapshotHeader> snapshot = call.scope().snapshot();
        if (snapshot.isPresent()) {
            requireDirectUnaryCall(received, invocation);
            requireNoOther(calls.findSnapshotHolder(snapshot.get()));
        }
        return call;
    }

    /** A service without the starter forwards attachments in both directions, and would pass for a participant. */
    private static void requireDirectUnaryCall(DubboAttachments received, Invocation invocation)
            throws CallRejectedException {
        String issuer = received.get(DubboAttachments.CALLER);
        String sender = invocation.getAttachment(CommonConstants.REMOTE_APPLICATION_KEY);
        if (issuer != null && sender != null && !issuer.equals(sender)) {
            throw new CallRejectedException(new Problem(
                    Problem.CONFLICT,
                    FORWARDED,
                    "Forwarded",
                    "application '" + sender + "' has forwarded a global transaction of '" + issuer
                            + "' without participating in it; nothing was done. Add a current starter there"));
        }
        if (DubboTarget.isStream(invocation)) {
            throw new CallRejectedException(new Problem(
                    Problem.NOT_IMPLEMENTED, "branch-refused", "Refused", "a stream cannot join a global transaction"));
        }
    }

    private static void requireNoOther(Optional<HolderLocator.Holder> holder) throws CallRejectedException {
        if (holder.isPresent()) {
            throw new CallRejectedException(new Problem(
                    Problem.CONFLICT,
                    DubboAttachments.HELD_ELSEWHERE,
                    "Held by another instance",
                    "instance " + holder.get().instance() + " holds the local transaction of this global transaction"
                            + " open; nothing was done. The reference must reach every instance of the service"));
        }
    }

    private static AppResponse reject(DubboContext context, Problem problem, Invocation invocation) {
        AppResponse response = new AppResponse(invocation);
        setProblem(response, problem);
        if (problem.slug().equals(FORWARDED)) {
            // No branch list, which the forwarding service would return as its own.
            attach(
                    response,
                    Map.of(
                            AbortHeader.NAME,
                            new AbortHeader(AbortCode.NO_PARTICIPANT.wireName(), problem.detail()).format()));
        } else {
            attach(response, problem.rejectionHeaders());
        }
        context.incoming().ifPresent(calls -> response.setAttachment(DubboAttachments.INSTANCE, calls.instance()));
        return response;
    }

    private AsyncRpcResult run(IncomingCall call, Invoker<?> service, Invocation invocation) {
        AsyncRpcResult result;
        try (BranchScope.Binding binding = call.scope().bind()) {
            result = (AsyncRpcResult) service.invoke(invocation);
        } catch (RuntimeException | Error e) {
            // Dubbo would respond without attachments, and the caller could not rule out prepared work.
            throw rejection(e, finishThrown(call, e, invocation), service, invocation);
        }
        CompletableFuture<AppResponse> response =
                result.getResponseFuture().exceptionally(failure -> new AppResponse(failure));
        if (response.isDone()) {
            result.setResponseFuture(response.thenApply(completed -> finish(call, completed)));
        } else {
            call.markAsync();
            result.setResponseFuture(response.thenApplyAsync(completed -> finish(call, completed), finisher));
        }
        return result;
    }

    /** Reports the exception of a filter as text, like Dubbo, because the consumer may be unable to deserialize it. */
    private AppResponse finishThrown(IncomingCall call, Throwable thrown, Invocation invocation) {
        AppResponse response = new AppResponse(invocation);
        response.setException(thrown);
        finish(call, response);
        if (response.getAttachment(DubboAttachments.PROBLEM) == null) {
            int code = thrown instanceof RpcException rpc ? rpc.getCode() : RpcException.UNKNOWN_EXCEPTION;
            response.setException(new RpcException(code, thrown.toString()));
            response.setAttachment(DubboAttachments.THROWN, "true");
        }
        return response;
    }

    private AppResponse finish(IncomingCall call, AppResponse response) {
        int status = response.hasException() ? DubboAttachments.FAILED : DubboAttachments.SUCCEEDED;
        if (response.hasException()) {
            call.scope().conflicts().onUnhandled(response.getException());
        }
        attach(response, call.finishWithHeaders(response.hasException(), status, null));
        response.setAttachment(DubboAttachments.STATUS, Integer.toString(status));
        Optional<RefusalResponse> refused = RefusalResponse.from(response.getException());
        refused.ifPresent(refusals::warn);
        call.rejectedWrite()
                .or(() -> refused.map(RefusalResponse::problem))
                .ifPresent(problem -> setProblem(response, problem));
        return response;
    }

    /** Dubbo neither logs nor wraps a checked exception, and every consumer may deserialize this class. */
    private static void setProblem(AppResponse response, Problem problem) {
        response.setValue(null);
        response.setException(new Exception(problem.slug() + ": " + problem.detail()));
        response.setAttachment(DubboAttachments.PROBLEM, problem.slug());
        response.setAttachment(DubboAttachments.STATUS, Integer.toString(problem.status()));
    }

    private static void attach(AppResponse response, Map<String, String> headers) {
        headers.forEach((name, value) -> response.setAttachment(DubboAttachments.key(name), value));
    }
}
