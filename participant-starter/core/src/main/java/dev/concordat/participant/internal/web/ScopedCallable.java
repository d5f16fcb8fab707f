package dev.concordat.participant.internal.web;

import dev.concordat.participant.internal.context.BranchScope;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.async.CallableProcessingInterceptor;

/**
 * Propagates the transaction context to a {@code Callable} that a handler returns, which runs on another thread. Each
 * request has its own instance.
 */
final class ScopedCallable implements CallableProcessingInterceptor {

    private final BranchScope scope;
    private final Runnable onStart;
    private BranchScope.@Nullable Binding binding;

    /** {@code onStart} runs when the callable starts with the context. */
    ScopedCallable(BranchScope scope, Runnable onStart) {
        this.scope = scope;
        this.onStart = onStart;
    }

    @Override
    public <T> void preProcess(NativeWebRequest request, Callable<T> task) {
        onStart.run();
        binding = scope.bind();
    }

    @Override
    public <T> void postProcess(NativeWebRequest request, Callable<T> task, @Nullable Object result) {
        if (binding != null) {
            binding.close();
        }
    }
}
