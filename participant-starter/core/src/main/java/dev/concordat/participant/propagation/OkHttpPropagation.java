package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.incoming.ParticipantMarker;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Propagates the global transaction through OkHttp. Client and builder beans get it automatically; for any other client,
 * use {@code propagation.addTo(builder).build()}. Each redirect, retry and authentication is a separate call. Thread-safe.
 */
public final class OkHttpPropagation {

    private final OutgoingCalls calls;

    /** The context in which each call in flight was started; empty for one that started outside any transaction. */
    private final Map<Call, Optional<CallOrigin>> origins = Collections.synchronizedMap(new WeakHashMap<>());

    private final Interceptor applicationInterceptor = this::runInContext;
    private final Interceptor networkInterceptor = this::exchange;

    /** Creates an instance that opens its calls with {@code calls}. */
    public OkHttpPropagation(OutgoingCalls calls) {
        this.calls = calls;
    }

    /** Adds propagation to a builder. Set an event listener before: {@code enqueue} gets its context through the listener. */
    public OkHttpClient.Builder addTo(OkHttpClient.Builder builder) {
        if (!builder.networkInterceptors().contains(networkInterceptor)) {
            builder.interceptors().add(0, applicationInterceptor);
            builder.addNetworkInterceptor(networkInterceptor);
        }
        EventListener.Factory listeners = builder.build().eventListenerFactory();
        return listeners instanceof OkHttpListeners
                ? builder
                : builder.eventListenerFactory(new OkHttpListeners(listeners, this::onStart, this::onEnd));
    }

    private void onStart(Call call) {
        Optional<CallOrigin> origin = CallOrigin.current(calls);
        if (origins.putIfAbsent(call, origin) == null) {
            origin.ifPresent(found -> found.track(call.request().url().uri()));
        }
    }

    /** Releases a call that never reached the interceptors. */
    private void onEnd(Call call) {
        origins.getOrDefault(call, Optional.empty()).ifPresent(CallOrigin::release);
    }

    private Optional<CallOrigin> originOf(Call call) {
        return origins.computeIfAbsent(call, unknown -> CallOrigin.current(calls));
    }

    private Response runInContext(Interceptor.Chain chain) throws IOException {
        boolean onCallingThread = BranchScope.current().isPresent();
        Optional<BranchScope.Binding> binding = originOf(chain.call()).map(CallOrigin::bind);
        try {
            return chain.proceed(chain.request());
        } catch (BranchRefusedException e) {
            if (onCallingThread) {
                throw e;
            }
            // Any other exception would end the dispatcher's thread.
            throw new IOException(e.getMessage(), e);
        } finally {
            origins.remove(chain.call());
            binding.ifPresent(BranchScope.Binding::close);
        }
    }

    private Response exchange(Interceptor.Chain chain) throws IOException {
        Request request = chain.request();
        Optional<LenientCall> opened = originOf(chain.call())
                .flatMap(origin -> origin.open(
                        request.url().uri(),
                        request.header(TransactionHeader.NAME),
                        request.header(ReadOnlyHeader.NAME)));
        if (opened.isEmpty()) {
            return chain.proceed(request);
        }
        LenientCall call = opened.get();
        Request.Builder sent = request.newBuilder();
        OutgoingCall.REQUEST_HEADERS.forEach(sent::removeHeader);
        call.headers().forEach(sent::header);
        Response response;
        try {
            response = chain.proceed(sent.build());
        } catch (IOException | RuntimeException | Error e) {
            call.onNoResponse(e.getClass().getSimpleName());
            throw e;
        }
        try {
            call.onResponse(
                    response.code(),
                    ParticipantMarker.isIn(response.headers(ParticipantMarker.NAME)),
                    response::headers);
            return response;
        } catch (RuntimeException e) {
            response.close();
            throw e;
        }
    }
}
