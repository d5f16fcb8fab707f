package dev.concordat.participant.internal.adapter.jdkhttp;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.SnapshotCall;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Sends the calls of a JDK {@code HttpClient}. Thread-safe. */
public final class JdkHttpAdapter {

    private final HttpClient delegate;
    private final CallOpener calls;

    public JdkHttpAdapter(HttpClient delegate, CallOpener calls) {
        this.delegate = delegate;
        this.calls = calls;
    }

    public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        Optional<OutgoingCall> opened = open(request);
        if (opened.isEmpty()) {
            try (OwnRequests own = OwnRequests.begin()) {
                return delegate.send(withoutCopies(request), handler);
            }
        }
        OutgoingCall call = opened.get();
        try (OwnRequests own = OwnRequests.begin()) {
            HttpResponse<T> response = delegate.send(withHeader(request, call), WatchedBody.of(handler, call));
            recordResponse(call, response);
            return response;
        } catch (Throwable e) {
            call.onFailure(e);
            throw e;
        }
    }

    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request,
            HttpResponse.BodyHandler<T> handler,
            HttpResponse.@Nullable PushPromiseHandler<T> pushes) {
        Optional<OutgoingCall> opened = open(request);
        if (opened.isEmpty()) {
            try (OwnRequests own = OwnRequests.begin()) {
                return delegate.sendAsync(withoutCopies(request), handler, pushes);
            }
        }
        OutgoingCall call = opened.get();
        CompletableFuture<HttpResponse<T>> exchange;
        try (OwnRequests own = OwnRequests.begin()) {
            exchange = delegate.sendAsync(withHeader(request, call), WatchedBody.of(handler, call), pushes);
        } catch (Throwable e) {
            call.onFailure(e);
            throw e;
        }
        // Canceling the dependent future does not cancel the exchange, so the response is still recorded.
        return exchange.whenComplete((response, thrown) -> {
            if (response != null) {
                recordResponse(call, response);
            } else {
                call.noteCause(thrown);
                call.onNoResponse(
                        thrown == null ? "no response" : thrown.getClass().getSimpleName());
            }
        });
    }

    private Optional<OutgoingCall> open(HttpRequest request) {
        BranchScope scope = BranchScope.current().orElse(null);
        String marker = request.headers().firstValue(ReadOnlyHeader.NAME).orElse(null);
        return SnapshotCall.openBelowBalancer(calls, scope, request.uri(), marker)
                .or(() -> calls.open(
                        scope,
                        request.method(),
                        request.uri(),
                        request.headers().firstValue(TransactionHeader.NAME).orElse(null)));
    }

    private HttpRequest withHeader(HttpRequest request, OutgoingCall call) {
        String header = delegate.followRedirects() == HttpClient.Redirect.NEVER
                ? call.headerReportingRedirects()
                : call.header();
        HttpRequest.Builder sent = withoutHeaders(request).setHeader(call.headerName(), header);
        OutgoingCall.cacheHeaders(call.scope(), request.method()).forEach(sent::setHeader);
        return sent.build();
    }

    private HttpRequest withoutCopies(HttpRequest request) {
        return CopiedHeaders.of(calls, BranchScope.current().orElse(null))
                .replacement(request.headers()::allValues)
                .map(kept -> {
                    HttpRequest.Builder sent = withoutHeaders(request);
                    kept.forEach(sent::setHeader);
                    return sent.build();
                })
                .orElse(request);
    }

    private static HttpRequest.Builder withoutHeaders(HttpRequest request) {
        return HttpRequest.newBuilder(request, (name, value) -> !OutgoingCall.isRequestHeader(name));
    }

    private static void recordResponse(OutgoingCall call, HttpResponse<?> response) {
        try {
            call.onResponse(response.statusCode(), response.headers()::allValues);
        } catch (RuntimeException e) {
            close(response.body(), e);
            throw e;
        }
    }

    /** A body that is still to be read holds its connection. */
    private static void close(@Nullable Object body, RuntimeException thrown) {
        if (body instanceof AutoCloseable open) {
            try {
                open.close();
            } catch (Exception e) {
                thrown.addSuppressed(e);
            }
        }
    }

    /** Reports the failure of a body that is read after the response was returned. */
    private static final class WatchedBody<T> implements HttpResponse.BodySubscriber<T>, Flow.Subscription {

        private final HttpResponse.BodySubscriber<T> delegate;
        private final OutgoingCall call;
        private volatile Flow.@Nullable Subscription subscription;
        private volatile boolean closed;

        private WatchedBody(HttpResponse.BodySubscriber<T> delegate, OutgoingCall call) {
            this.delegate = delegate;
            this.call = call;
        }

        static <T> HttpResponse.BodyHandler<T> of(HttpResponse.BodyHandler<T> handler, OutgoingCall call) {
            return call.isEnlisted() ? info -> new WatchedBody<>(handler.apply(info), call) : handler;
        }

        @Override
        public CompletionStage<T> getBody() {
            return delegate.getBody();
        }

        @Override
        public void onSubscribe(Flow.Subscription source) {
            subscription = source;
            delegate.onSubscribe(this);
        }

        @Override
        public void request(long count) {
            Objects.requireNonNull(subscription).request(count);
        }

        @Override
        public void cancel() {
            closed = true;
            Objects.requireNonNull(subscription).cancel();
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            delegate.onNext(buffers);
        }

        @Override
        public void onError(Throwable failure) {
            if (!closed) {
                call.onFailure(failure);
                call.onDiscarded(failure.getClass().getSimpleName());
            }
            delegate.onError(failure);
        }

        @Override
        public void onComplete() {
            delegate.onComplete();
        }
    }
}
