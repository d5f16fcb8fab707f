package dev.concordat.participant.internal.adapter.okhttp;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallOrigin;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/** The interceptors and the event listener that carry a global transaction through an OkHttp client. Thread-safe. */
public final class OkHttpAdapter {

    private static final int SWITCHING_PROTOCOLS = 101;

    private final CallOpener calls;

    /** The context in which each call in flight was started; empty for one that started outside any transaction. */
    private final Map<Call, Optional<OkHttpCall>> started = Collections.synchronizedMap(new WeakHashMap<>());

    private final Interceptor applicationInterceptor = this::runInContext;
    private final Interceptor networkInterceptor = this::exchange;

    public OkHttpAdapter(CallOpener calls) {
        this.calls = calls;
    }

    public OkHttpClient.Builder addTo(OkHttpClient.Builder builder) {
        // Always first, so that it sees the failures of all other interceptors.
        builder.interceptors().remove(applicationInterceptor);
        builder.interceptors().add(0, applicationInterceptor);
        if (!builder.networkInterceptors().contains(networkInterceptor)) {
            builder.addNetworkInterceptor(networkInterceptor);
        }
        EventListener.Factory listeners = builder.build().eventListenerFactory();
        return listeners instanceof OkHttpListeners
                ? builder
                : builder.eventListenerFactory(new OkHttpListeners(listeners, this::onStart, this::onEnd));
    }

    private void onStart(Call call) {
        OkHttpCallbacks.install(call);
        moveInterceptorFirst(call);
        Optional<OkHttpCall> current = current(call);
        if (current.isEmpty()) {
            calls.checkWithoutScope(() -> call.request().url().uri());
        }
        if (started.putIfAbsent(call, current) == null) {
            current.ifPresent(found -> found.origin().track(call.request().url().uri()));
        }
    }

    /** Restores the order in a client that was derived with {@code newBuilder()}. A call reads the list after it has started. */
    private void moveInterceptorFirst(Call call) {
        misorderedClient(call).ifPresent(client -> {
            List<Interceptor> interceptors = new ArrayList<>(client.interceptors());
            interceptors.remove(applicationInterceptor);
            interceptors.add(0, applicationInterceptor);
            OkHttpMember.INTERCEPTORS.set(client, List.copyOf(interceptors));
        });
    }

    private Optional<OkHttpClient> misorderedClient(Call call) {
        return OkHttpMember.CLIENT.getUnlessForeign(call) instanceof OkHttpClient client
                        && client.interceptors().indexOf(applicationInterceptor) > 0
                ? Optional.of(client)
                : Optional.empty();
    }

    /** Checks a call of a client whose event listener was replaced, so that the order could not be restored. */
    private void checkInterceptorOrder(Call call, BranchScope scope) {
        if (misorderedClient(call).isPresent()
                && calls.isListed(call.request().url().uri())) {
            throw CallOpener.reject(
                    scope,
                    AbortCode.LOST_CALL,
                    "the call is rejected, because an interceptor runs before the starter's, which"
                            + " cannot detect its failures. Call OkHttpPropagation.addTo(builder) last");
        }
    }

    /** Releases a call that never reached the interceptors. */
    private void onEnd(Call call) {
        started.getOrDefault(call, Optional.empty())
                .ifPresent(found -> found.origin().release());
    }

    private Optional<OkHttpCall> current(Call call) {
        return CallOrigin.current(
                        calls,
                        call.request().method(),
                        () -> call.request().url().uri())
                .map(origin -> new OkHttpCall(calls, origin));
    }

    private Response runInContext(Interceptor.Chain chain) throws IOException {
        Optional<OkHttpCallbacks.Task> task = OkHttpCallbacks.claim();
        boolean onCallingThread = task.isEmpty() && BranchScope.current().isPresent();
        boolean seenAtStart = started.containsKey(chain.call());
        Optional<OkHttpCall> call = started.computeIfAbsent(chain.call(), this::current);
        BranchScope.Binding binding = call.map(found -> found.origin().bind())
                .orElseGet(() -> seenAtStart && task.isPresent() ? BranchScope.bindNone() : () -> {});
        boolean keepBound = task.isPresent();
        try (OwnRequests own = OwnRequests.begin()) {
            rejectWebSocket(chain.request());
            if (task.isPresent()
                    && call.isPresent()
                    && call.get().origin().needsBranch(chain.request().url().uri())) {
                task.get().limits.check();
            }
            if (!seenAtStart && call.isEmpty()) {
                checkUnknownOrigin(chain.request());
            } else if (!seenAtStart) {
                checkInterceptorOrder(chain.call(), call.get().origin().scope());
            }
            Response response = call.isPresent() ? call.get().run(chain) : chain.proceed(chain.request());
            keepBound &= call.isEmpty() || !isEndless(response);
            return response;
        } catch (BranchRefusedException e) {
            if (onCallingThread) {
                throw e;
            }
            // Any other exception would end the dispatcher's thread.
            throw new IOException(e.getMessage(), e);
        } finally {
            started.remove(chain.call());
            if (keepBound) {
                task.orElseThrow()
                        .closeAtEnd(binding, failure -> call.ifPresent(found -> found.onCallbackFailure(failure)));
            } else {
                binding.close();
            }
        }
    }

    /** Checks a call of a client whose event listener was replaced, so that {@code enqueue} could not pass its context. */
    private void checkUnknownOrigin(Request request) throws IOException {
        // OkHttp renames the thread of any executor while it runs an enqueued call.
        boolean enqueued = Thread.currentThread().getName().startsWith("OkHttp ");
        if (enqueued
                && !ThreadBinding.hasContext()
                && calls.isListed(request.url().uri())) {
            throw new IOException("Rejected the call to "
                    + CallTarget.of(request.url().uri())
                    + ", because the client's event listener was replaced, so it cannot carry a global transaction."
                    + " Call OkHttpPropagation.addTo(builder) after setting the listener");
        }
    }

    /** OkHttp has no hook for a WebSocket's messages, so any transaction could send one unnoticed. */
    private void rejectWebSocket(Request request) throws IOException {
        if ("websocket".equalsIgnoreCase(request.header("Upgrade"))
                && calls.isListed(request.url().uri())) {
            throw new IOException("Rejected the WebSocket "
                    + CallTarget.of(request.url().uri())
                    + ", because its messages cannot carry a global transaction. Give up atomicity for them by adding"
                    + " its URL to concordat.propagation.excluded-hosts");
        }
    }

    /** The callback of a WebSocket or an event stream reads it to its end, for which the decision must not wait. */
    private static boolean isEndless(Response response) {
        return response.code() == SWITCHING_PROTOCOLS
                || String.valueOf(response.header("Content-Type")).startsWith("text/event-stream");
    }

    private Response exchange(Interceptor.Chain chain) throws IOException {
        Optional<OkHttpCall> call = started.computeIfAbsent(chain.call(), this::current);
        return call.isPresent()
                ? call.get().exchange(chain)
                : chain.proceed(OkHttpCall.withoutCopies(CopiedHeaders.of(calls, null), chain.request()));
    }
}
