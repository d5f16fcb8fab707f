package dev.concordat.participant.internal.adapter.servlet;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import org.jspecify.annotations.Nullable;

/**
 * A request wrapper that makes asynchronous work use the wrapped response and complete through {@link
 * BranchesAsyncContext}.
 */
final class BranchesRequest extends HttpServletRequestWrapper {

    private final BranchesResponse response;

    BranchesRequest(HttpServletRequest request, BranchesResponse response) {
        super(request);
        this.response = response;
        response.watchIncludes(() -> getDispatcherType() == DispatcherType.INCLUDE);
    }

    BranchesResponse response() {
        return response;
    }

    @Override
    public AsyncContext startAsync() {
        return startAsync(this, response);
    }

    @Override
    public AsyncContext startAsync(ServletRequest request, ServletResponse servletResponse) {
        AsyncContext context = super.startAsync(request, servletResponse);
        // Record this immediately, because the work may finish before the handler returns.
        response.call().markAsync();
        if (response.scope().isReadOnly()) {
            // An enlisted call needs no listener: its caller treats a response without the branch list as lost.
            context.addListener(new ContainerErrorListener(response));
        }
        return new BranchesAsyncContext(context, response);
    }

    /** A container throws if the request is not asynchronous; the request of {@code MockMvc} returns null. */
    @Override
    public @Nullable AsyncContext getAsyncContext() {
        AsyncContext context = super.getAsyncContext();
        return context == null ? null : new BranchesAsyncContext(context, response);
    }

    /** Reports a rejected write even if the handler never completes the request. */
    private record ContainerErrorListener(BranchesResponse response) implements AsyncListener {

        @Override
        public void onTimeout(AsyncEvent event) {
            response.beforeContainerError();
        }

        @Override
        public void onError(AsyncEvent event) {
            response.beforeContainerError();
        }

        @Override
        public void onComplete(AsyncEvent event) {
            // Threads that were started during the request may write again from now on.
            response.scope().branches().seal();
        }

        @Override
        public void onStartAsync(AsyncEvent event) {}
    }
}
