package dev.concordat.participant.internal.adapter.okhttp;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import dev.concordat.participant.internal.transaction.incoming.ParticipantMarker;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallOrigin;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import dev.concordat.participant.internal.transaction.outgoing.NetworkAttempt;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.Retries;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.ForwardingSource;
import okio.Okio;

/** One OkHttp call during a global transaction. Each of its redirects, retries and authentications has its own branch. */
final class OkHttpCall {

    private final CallOpener calls;
    private final CallOrigin origin;
    private final ApplicationCall whole = new ApplicationCall();
    private final Retries<NetworkAttempt> retries = new Retries<>();

    OkHttpCall(CallOpener calls, CallOrigin origin) {
        this.calls = calls;
        this.origin = origin;
    }

    CallOrigin origin() {
        return origin;
    }

    void onCallbackFailure(Throwable failure) {
        whole.onFailure(failure);
    }

    /** Runs the call above the application's interceptors and the cache. */
    Response run(Interceptor.Chain chain) throws IOException {
        Request request = chain.request();
        boolean excluded = calls.isExcluded(request.url().uri());
        Request.Builder sent = request.newBuilder();
        if (!excluded) {
            OutgoingCall.cacheHeaders(origin.scope(), request.method()).forEach(sent::header);
        }
        Response response;
        try {
            response = whole.watch(() -> chain.proceed(sent.build()));
        } finally {
            retries.end();
        }
        if (!excluded && origin.scope().snapshot().isPresent() && response.cacheResponse() != null) {
            response.close();
            throw SnapshotGuard.reject(
                    origin.scope(),
                    CallTarget.of(request.url().uri()) + " was served from OkHttp's cache. Do not replace the"
                            + " request's Cache-Control header in an interceptor");
        }
        whole.onStatus(response.code());
        if (chain.call().isCanceled()) {
            whole.discard("it was canceled");
        }
        if (whole.hasWork()) {
            checkConversion(request, response);
        }
        return watchBody(response, whole);
    }

    private void checkConversion(Request request, Response response) throws IOException {
        try {
            whole.watch(() -> RetrofitConversion.tryOn(request, response, this::onUnknownConverter))
                    .ifPresent(whole::onFailure);
        } catch (Throwable e) {
            response.close();
            throw e;
        }
    }

    private void onUnknownConverter() {
        throw CallOpener.reject(
                origin.scope(),
                AbortCode.LOST_CALL,
                "writes through this version of Retrofit are rejected, because a failure of its"
                        + " converter cannot be detected. Use Retrofit 3");
    }

    private static Response watchBody(Response response, ApplicationCall call) {
        ResponseBody body = response.body();
        if (body == null || !call.hasWork()) {
            return response;
        }
        ForwardingSource watched = new ForwardingSource(body.source()) {
            @Override
            public long read(Buffer sink, long count) throws IOException {
                return call.watch(() -> super.read(sink, count));
            }
        };
        return response.newBuilder()
                .body(ResponseBody.create(Okio.buffer(watched), body.contentType(), body.contentLength()))
                .build();
    }

    /** Runs one exchange on the network. */
    Response exchange(Interceptor.Chain chain) throws IOException {
        Request request = chain.request();
        URI address = request.url().uri();
        Optional<NetworkAttempt> opened = retries.next(
                address,
                () -> origin.open(
                        request.method(),
                        address,
                        request.header(TransactionHeader.NAME),
                        request.header(ReadOnlyHeader.NAME)));
        if (opened.isEmpty()) {
            return chain.proceed(withoutCopies(CopiedHeaders.of(calls, origin.scope()), request));
        }
        NetworkAttempt call = opened.get();
        whole.add(call.call());
        Request.Builder sent = request.newBuilder();
        OutgoingCall.REQUEST_HEADERS.forEach(sent::removeHeader);
        call.headers().forEach(sent::header);
        Response response;
        try {
            response = chain.proceed(sent.build());
        } catch (Throwable e) {
            retries.onNoResponse(call, address, e);
            throw e;
        }
        try {
            // An interceptor may catch a failure of this body and repeat the request.
            ApplicationCall attempt = new ApplicationCall();
            attempt.add(call.call());
            Response recorded = record(call, response);
            whole.checkRepeat(call.call(), request.method(), address);
            return watchBody(recorded, attempt);
        } catch (RuntimeException e) {
            response.close();
            throw e;
        }
    }

    static Request withoutCopies(CopiedHeaders copies, Request request) {
        return copies.replacement(request::headers)
                .map(kept -> {
                    Request.Builder sent = request.newBuilder();
                    OutgoingCall.REQUEST_HEADERS.forEach(sent::removeHeader);
                    kept.forEach(sent::header);
                    return sent.build();
                })
                .orElse(request);
    }

    private Response record(NetworkAttempt call, Response response) {
        retries.onResponse(response.code());
        call.onResponse(
                response.code(), ParticipantMarker.isIn(response.headers(ParticipantMarker.NAME)), response::headers);
        return response;
    }
}
