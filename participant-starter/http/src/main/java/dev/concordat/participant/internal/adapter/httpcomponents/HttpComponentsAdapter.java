package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.client5.http.classic.ExecChainHandler;
import org.apache.hc.client5.http.impl.ChainElement;
import org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.HttpEntityWrapper;

/** Adds the handlers to the builders of Apache's clients, and is the innermost handler of a classic one. Thread-safe. */
public final class HttpComponentsAdapter implements ExecChainHandler {

    private final CallOpener calls;

    public HttpComponentsAdapter(CallOpener calls) {
        this.calls = calls;
    }

    public HttpClientBuilder addTo(HttpClientBuilder builder) {
        return builder.addExecInterceptorFirst("concordat-call", this::executeCall)
                .addExecInterceptorBefore(
                        ChainElement.PROTOCOL.name(), "concordat-cache", HttpComponentsAdapter::bypassCache)
                .addExecInterceptorAfter(ChainElement.PROTOCOL.name(), "concordat", this);
    }

    public HttpAsyncClientBuilder addTo(HttpAsyncClientBuilder builder) {
        HttpComponentsAsync handlers = new HttpComponentsAsync(calls);
        return builder.addExecInterceptorFirst("concordat-call", handlers::executeCall)
                .addExecInterceptorBefore(
                        ChainElement.PROTOCOL.name(), "concordat-cache", HttpComponentsAsync::bypassCache)
                .addExecInterceptorAfter(ChainElement.PROTOCOL.name(), "concordat", handlers);
    }

    private static ClassicHttpResponse bypassCache(ClassicHttpRequest request, ExecChain.Scope scope, ExecChain chain)
            throws IOException, HttpException {
        HttpComponentsCall.in(scope.clientContext).ifPresent(call -> call.bypassCache(request));
        return chain.proceed(request, scope);
    }

    private ClassicHttpResponse executeCall(ClassicHttpRequest request, ExecChain.Scope scope, ExecChain chain)
            throws IOException, HttpException {
        HttpComponentsCall call = new HttpComponentsCall(calls);
        call.begin(scope.clientContext);
        ApplicationCall whole = call.whole();
        ClassicHttpResponse response;
        try {
            response = whole.watch(() -> chain.proceed(request, scope));
        } finally {
            call.end();
        }
        whole.onStatus(response.getCode());
        if (whole.hasWork() && response.getEntity() != null) {
            response.setEntity(new HttpEntityWrapper(response.getEntity()) {
                @Override
                public InputStream getContent() throws IOException {
                    return whole.watchBody(whole.watch(super::getContent));
                }

                @Override
                public void writeTo(OutputStream out) throws IOException {
                    try (InputStream content = getContent()) {
                        content.transferTo(out);
                    }
                }
            });
        }
        return response;
    }

    @Override
    public ClassicHttpResponse execute(ClassicHttpRequest request, ExecChain.Scope scope, ExecChain chain)
            throws IOException, HttpException {
        Optional<HttpComponentsCall> enclosing = HttpComponentsCall.in(scope.clientContext);
        HttpComponentsCall call = enclosing.orElseGet(() -> new HttpComponentsCall(calls));
        Optional<OutgoingCall> opened = call.open(request);
        ClassicHttpRequest sent = call.withoutCopies(request, ClassicHttpRequest.class, opened);
        if (opened.isEmpty()) {
            return chain.proceed(sent, scope);
        }
        ClassicHttpResponse response;
        try {
            response = chain.proceed(sent, scope);
        } catch (Throwable e) {
            call.onNoResponse(opened.get(), request, e);
            if (enclosing.isEmpty()) {
                call.end();
            }
            throw e;
        }
        try {
            call.onResponse(opened.get(), request, response);
            return response;
        } catch (RuntimeException e) {
            response.close();
            throw e;
        }
    }
}
