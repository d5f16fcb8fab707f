package dev.concordat.participant.internal.adapter.dubbo;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.dubbo.rpc.AppResponse;
import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;
import org.jspecify.annotations.Nullable;

/**
 * One call of the application. It is sent again while it reaches instances that do not hold its conversation or snapshot, which
 * have done nothing. The decision waits for an asynchronous call, whose dependent stages run in the transaction.
 */
final class DubboCall {

    private final DubboAttempts attempts;
    private final Invoker<?> cluster;
    private final Invocation invocation;
    private final Function<DubboAttempts, Result> sender;

    /** {@code sender} sends the call to the provider that {@code cluster} chooses. */
    DubboCall(
            DubboConsumer consumer, Invoker<?> cluster, Invocation invocation, Function<DubboAttempts, Result> sender) {
        this.attempts = new DubboAttempts(consumer, cluster.getUrl());
        this.cluster = cluster;
        this.invocation = invocation;
        this.sender = sender;
    }

    Result invoke() {
        invocation.put(DubboAttempts.class, attempts);
        AsyncRpcResult result;
        try {
            result = (AsyncRpcResult) sender.apply(attempts);
            attempts.throwIfRefused();
            if (!attempts.participates()) {
                return result;
            }
            while (result.getResponseFuture().isDone()) {
                if (!attempts.takeMiss()) {
                    attempts.end(result.getResponseFuture()
                            .handle(DubboCall::failureOf)
                            .join());
                    return result;
                }
                result = sendAgain();
            }
        } catch (RuntimeException | Error e) {
            attempts.end(e);
            attempts.throwIfRefused();
            throw e;
        }
        CompletableFuture<AppResponse> response = result.getResponseFuture();
        Pending pending = new Pending(result, CapturedContext.capture().orElseThrow());
        result.setResponseFuture(pending.delivered);
        pending.await(response);
        return result;
    }

    /** Prefers a provider that has not responded yet, because a sticky or hashing load balancer would repeat its choice. */
    private AsyncRpcResult sendAgain() {
        RpcContext.getServiceContext().setConsumerUrl(cluster.getUrl());
        List<? extends Invoker<?>> providers = cluster instanceof ClusterInvoker<?> balanced
                ? balanced.getDirectory().getAllInvokers()
                : List.of();
        // A holder that shuts down counts as unavailable, but still serves its conversations.
        Optional<? extends Invoker<?>> untried = providers.stream()
                .filter(provider -> !attempts.hasMissed(provider))
                .max(Comparator.comparing(Invoker::isAvailable));
        return (AsyncRpcResult) (untried.isPresent() ? untried.get().invoke(invocation) : sender.apply(attempts));
    }

    private static @Nullable Throwable failureOf(@Nullable AppResponse response, @Nullable Throwable failure) {
        return response == null ? failure : response.getException();
    }

    /** An asynchronous call whose response has not arrived. */
    private final class Pending {

        private final CompletableFuture<AppResponse> delivered = new CompletableFuture<>();
        private final AsyncRpcResult result;
        private final CapturedContext task;

        Pending(AsyncRpcResult result, CapturedContext task) {
            this.result = result;
            this.task = task;
        }

        void await(CompletableFuture<AppResponse> attempt) {
            var unused = attempt.whenComplete((response, failure) -> {
                if (!attempts.takeMiss()) {
                    deliver(response, failure);
                    return;
                }
                try {
                    await(sendAgain().getResponseFuture());
                } catch (RuntimeException | Error e) {
                    deliver(null, e);
                }
            });
        }

        private void deliver(@Nullable AppResponse response, @Nullable Throwable failure) {
            try (BranchScope.Binding binding = task.begin()) {
                try {
                    // The application's future cancels the last stage of this result.
                    boolean cancelled = result.getResponseFuture().isCancelled();
                    attempts.end(cancelled ? new CancellationException() : failureOf(response, failure));
                } catch (BranchRefusedException e) {
                    delivered.completeExceptionally(e);
                }
                if (response == null) {
                    delivered.completeExceptionally(failure);
                } else {
                    delivered.complete(response);
                }
            }
        }
    }
}
