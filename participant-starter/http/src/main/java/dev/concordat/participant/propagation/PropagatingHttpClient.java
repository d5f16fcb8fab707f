package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.jdkhttp.JdkClientLifecycle;
import dev.concordat.participant.internal.adapter.jdkhttp.JdkHttpAdapter;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the calling thread's global transaction through a JDK {@code HttpClient} that is used directly: {@code new
 * PropagatingHttpClient(client, calls)}, with the {@link OutgoingCalls} bean. Participants refuse to redirect a client
 * that follows redirects automatically, which the JDK client does not do by default. Thread-safe.
 */
public final class PropagatingHttpClient extends HttpClient {

    private final HttpClient delegate;
    private final JdkHttpAdapter adapter;

    /** Wraps a client without modifying it. */
    public PropagatingHttpClient(HttpClient delegate, OutgoingCalls calls) {
        this.delegate = delegate;
        this.adapter = new JdkHttpAdapter(delegate, calls.opener());
    }

    @Override
    public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        return adapter.send(request, handler);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, HttpResponse.BodyHandler<T> handler) {
        return sendAsync(request, handler, null);
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request,
            HttpResponse.BodyHandler<T> handler,
            HttpResponse.@Nullable PushPromiseHandler<T> pushes) {
        return adapter.sendAsync(request, handler, pushes);
    }

    @Override
    public WebSocket.Builder newWebSocketBuilder() {
        return delegate.newWebSocketBuilder();
    }

    @Override
    public Optional<CookieHandler> cookieHandler() {
        return delegate.cookieHandler();
    }

    @Override
    public Optional<Duration> connectTimeout() {
        return delegate.connectTimeout();
    }

    @Override
    public Redirect followRedirects() {
        return delegate.followRedirects();
    }

    @Override
    public Optional<ProxySelector> proxy() {
        return delegate.proxy();
    }

    @Override
    public SSLContext sslContext() {
        return delegate.sslContext();
    }

    @Override
    public SSLParameters sslParameters() {
        return delegate.sslParameters();
    }

    @Override
    public Optional<Authenticator> authenticator() {
        return delegate.authenticator();
    }

    @Override
    public Version version() {
        return delegate.version();
    }

    @Override
    public Optional<Executor> executor() {
        return delegate.executor();
    }

    /** Closes the wrapped client. Like the next four methods, it needs Java 21 and has no effect before. */
    public void close() {
        Closing.close(delegate);
    }

    /** Begins an orderly shutdown of the wrapped client. */
    public void shutdown() {
        JdkClientLifecycle.invoke(delegate, "shutdown");
    }

    /** Begins an immediate shutdown of the wrapped client. */
    public void shutdownNow() {
        JdkClientLifecycle.invoke(delegate, "shutdownNow");
    }

    /** Whether the wrapped client has terminated. */
    public boolean isTerminated() {
        return Boolean.TRUE.equals(JdkClientLifecycle.invoke(delegate, "isTerminated"));
    }

    /** Waits until the wrapped client has terminated, and returns whether it has. */
    public boolean awaitTermination(Duration timeout) throws InterruptedException {
        return !Boolean.FALSE.equals(JdkClientLifecycle.invoke(delegate, "awaitTermination", timeout));
    }
}
