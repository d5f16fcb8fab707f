package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.async.CallableProcessingInterceptor;

/**
 * Propagates the transaction context to a {@code Callable} that a handler returns, which runs on another thread. Each
 * request has its own instance.
 */
final class ScopedCallable implements CallableProcessingInterceptor {

    private final IncomingCall call;
    private BranchScope.@Nullable Binding binding;

    ScopedCallable(IncomingCall call) {
        this.call = call;
    }

    @Override
    public <T> void preProcess(NativeWebRequest request, Callable<T> task) {
        call.markContextPropagated();
        binding = call.scope().bind();
    }

    @Override
    public <T> void postProcess(NativeWebRequest request, Callable<T> task, @Nullable Object result) {
        if (binding != null) {
            binding.close();
        }
    }
}
