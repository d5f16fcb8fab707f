package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.internal.support.OwnRequests;
import java.io.IOException;
import java.util.concurrent.Future;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.core5.concurrent.FutureCallback;
import org.apache.hc.core5.function.Supplier;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.nio.AsyncPushConsumer;
import org.apache.hc.core5.http.nio.AsyncRequestProducer;
import org.apache.hc.core5.http.nio.AsyncResponseConsumer;
import org.apache.hc.core5.http.nio.HandlerFactory;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.reactor.IOReactorStatus;
import org.apache.hc.core5.util.TimeValue;

/** The {@link ClientWrapper} of an asynchronous client. Thread-safe. */
final class AsyncClientWrapper extends CloseableHttpAsyncClient implements ClientWrapper {

    private final CloseableHttpAsyncClient delegate;

    AsyncClientWrapper(CloseableHttpAsyncClient delegate) {
        this.delegate = delegate;
    }

    @Override
    public Object delegate() {
        return delegate;
    }

    @Override
    protected <T> Future<T> doExecute(
            HttpHost target,
            AsyncRequestProducer request,
            AsyncResponseConsumer<T> response,
            HandlerFactory<AsyncPushConsumer> pushes,
            HttpContext context,
            FutureCallback<T> callback) {
        try (OwnRequests own = OwnRequests.begin()) {
            return delegate.execute(target, request, response, pushes, context, callback);
        }
    }

    @Override
    @SuppressWarnings("deprecation") // The method is abstract.
    public void register(String host, String pattern, Supplier<AsyncPushConsumer> consumers) {
        delegate.register(host, pattern, consumers);
    }

    @Override
    public void start() {
        delegate.start();
    }

    @Override
    public IOReactorStatus getStatus() {
        return delegate.getStatus();
    }

    @Override
    public void initiateShutdown() {
        delegate.initiateShutdown();
    }

    @Override
    public void awaitShutdown(TimeValue timeout) throws InterruptedException {
        delegate.awaitShutdown(timeout);
    }

    @Override
    public void close(CloseMode mode) {
        delegate.close(mode);
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
