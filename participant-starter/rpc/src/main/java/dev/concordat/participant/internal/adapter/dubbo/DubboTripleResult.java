package dev.concordat.participant.internal.adapter.dubbo;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.dubbo.rpc.AppResponse;
import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Result;

/**
 * Makes the {@code tri} protocol send a result's attachments. Its server omits them if the result already has an exception, and
 * reads those of an asynchronous result from a stage that is not complete yet.
 */
final class DubboTripleResult extends AsyncRpcResult {

    private final AsyncRpcResult result;
    private final CompletableFuture<AppResponse> response;

    DubboTripleResult(AsyncRpcResult result, Invocation invocation) {
        super(result.getResponseFuture(), invocation);
        this.result = result;
        this.response = result.getResponseFuture();
    }

    /** The server then finds the exception in its callback. */
    @Override
    public boolean hasException() {
        return false;
    }

    @Override
    public Map<String, Object> getObjectAttachments() {
        return response.isDone() && !response.isCompletedExceptionally()
                ? response.join().getObjectAttachments()
                : new HashMap<>();
    }

    /** Delegates, because only the original result has the thread context of the call. */
    @Override
    public Result whenCompleteWithContext(BiConsumer<Result, Throwable> callback) {
        result.whenCompleteWithContext(callback);
        setResponseFuture(result.getResponseFuture());
        return this;
    }
}
