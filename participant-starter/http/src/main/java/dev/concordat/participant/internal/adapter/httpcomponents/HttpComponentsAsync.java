package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.hc.client5.http.async.AsyncExecCallback;
import org.apache.hc.client5.http.async.AsyncExecChain;
import org.apache.hc.client5.http.async.AsyncExecChainHandler;
import org.apache.hc.core5.http.EntityDetails;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.nio.AsyncDataConsumer;
import org.apache.hc.core5.http.nio.AsyncEntityProducer;
import org.jspecify.annotations.Nullable;

/** The handlers of an asynchronous Apache client. Only {@link #executeCall} runs on the application's thread. */
final class HttpComponentsAsync implements AsyncExecChainHandler {

    private final CallOpener calls;

    HttpComponentsAsync(CallOpener calls) {
        this.calls = calls;
    }

    void executeCall(
            HttpRequest request,
            @Nullable AsyncEntityProducer body,
            AsyncExecChain.Scope scope,
            AsyncExecChain chain,
            AsyncExecCallback callback)
            throws HttpException, IOException {
        HttpComponentsCall call = new HttpComponentsCall(calls);
        call.checkThread(request);
        call.begin(scope.clientContext);
        chain.proceed(
                request,
                body,
                scope,
                new Callback(callback, response -> call.whole().onStatus(response.getCode()), failure -> {
                    call.end();
                    call.whole().onFailure(failure);
                }));
    }

    static void bypassCache(
            HttpRequest request,
            @Nullable AsyncEntityProducer body,
            AsyncExecChain.Scope scope,
            AsyncExecChain chain,
            AsyncExecCallback callback)
            throws HttpException, IOException {
        HttpComponentsCall.in(scope.clientContext).ifPresent(call -> call.bypassCache(request));
        chain.proceed(request, body, scope, callback);
    }

    @Override
    public void execute(
            HttpRequest request,
            @Nullable AsyncEntityProducer body,
            AsyncExecChain.Scope scope,
            AsyncExecChain chain,
            AsyncExecCallback callback)
            throws HttpException, IOException {
        HttpComponentsCall call = HttpComponentsCall.in(scope.clientContext).orElseThrow();
        Optional<OutgoingCall> opened;
        try {
            opened = call.open(request);
        } catch (BranchRefusedException e) {
            callback.failed(e);
            return;
        }
        chain.proceed(
                call.withoutCopies(request, HttpRequest.class, opened),
                body,
                scope,
                opened.<AsyncExecCallback>map(exchange -> new Callback(
                                callback, response -> call.onResponse(exchange, request, response), failure -> {
                                    exchange.onDiscarded(failure.getClass().getSimpleName());
                                    call.onNoResponse(exchange, request, failure);
                                }))
                        .orElse(callback));
    }

    private record Callback(
            AsyncExecCallback delegate, Consumer<HttpResponse> onResponse, Consumer<Exception> onFailure)
            implements AsyncExecCallback {

        @Override
        public AsyncDataConsumer handleResponse(HttpResponse response, EntityDetails body)
                throws HttpException, IOException {
            try {
                onResponse.accept(response);
            } catch (BranchRefusedException e) {
                throw new HttpException(String.valueOf(e.getMessage()), e);
            }
            return delegate.handleResponse(response, body);
        }

        @Override
        public void handleInformationResponse(HttpResponse response) throws HttpException, IOException {
            delegate.handleInformationResponse(response);
        }

        @Override
        public void completed() {
            delegate.completed();
        }

        @Override
        public void failed(Exception failure) {
            onFailure.accept(failure);
            delegate.failed(failure);
        }
    }
}
