package dev.concordat.participant.internal.adapter.feign;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.AsyncRequests;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.QueuedCalls;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import dev.concordat.protocol.TransactionHeader;
import feign.AsyncClient;
import feign.Client;
import feign.Request;
import feign.RequestInterceptor;
import feign.Response;
import feign.ResponseInterceptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Sends the calls of Feign's clients, and observes how their responses are decoded. Thread-safe. */
public final class FeignAdapter {

    private final CallOpener calls;

    /** The calls that have work or a conflict, by the request that their response names. */
    private final Map<Request, ApplicationCall> undecoded = Collections.synchronizedMap(new WeakHashMap<>());

    public FeignAdapter(CallOpener calls) {
        this.calls = calls;
    }

    public Client enrich(Client client) {
        return (request, options) -> {
            ApplicationCall whole = new ApplicationCall();
            try (OwnRequests own = OwnRequests.begin()) {
                return watch(whole, whole.watch(() -> execute(whole, client, request, options)));
            }
        };
    }

    public AsyncClient<Object> enrich(@Nullable AsyncClient<Object> client) {
        AsyncClient<Object> propagating = propagating(client == null ? defaultAsyncClient() : client);
        return (request, options, context) -> {
            BranchScope scope = BranchScope.current().orElse(null);
            if (scope == null) {
                return propagating.execute(request, options, context);
            }
            AsyncRequests requests = AsyncRequests.begin(scope);
            try {
                return propagating
                        .execute(request, options, context)
                        .whenComplete((response, thrown) -> requests.end());
            } catch (Throwable e) {
                requests.end();
                throw e;
            }
        };
    }

    /** From 13.13, Feign creates its default client after it has applied the capabilities, so that one would not participate. */
    @SuppressWarnings("deprecation") // The Feign of Spring Cloud 2025 lacks the replacements.
    private static AsyncClient<Object> defaultAsyncClient() {
        return new AsyncClient.Default<>(new Client.Default(null, null), Executors.newVirtualThreadPerTaskExecutor());
    }

    private AsyncClient<Object> propagating(AsyncClient<Object> client) {
        return (request, options, context) -> {
            Optional<OutgoingCall> opened = open(request);
            if (opened.isEmpty()) {
                return client.execute(withoutCopies(request), options, context);
            }
            OutgoingCall call = opened.get();
            ApplicationCall whole = new ApplicationCall();
            whole.add(call);
            String header = call.header();
            KnownHeaders.Exchange sending = calls.knownHeaders().beginExchange(call.scope(), header);
            CompletableFuture<Response> sent = client.execute(withHeader(request, call, header), options, context);
            QueuedCalls.Watch queue = calls.queuedCalls().watch(call, CallTarget.parse(request.url()));
            return sent.whenComplete((response, thrown) -> {
                        sending.close();
                        if (response == null) {
                            queue.onNoResponse();
                        } else {
                            queue.onResponse(response.status());
                        }
                    })
                    .thenApply(response -> watch(whole, record(call, request, response)))
                    .whenComplete((response, thrown) -> {
                        if (thrown != null) {
                            call.onFailure(thrown);
                        }
                    });
        };
    }

    public RequestInterceptor allowOwnRequests(RequestInterceptor interceptor) {
        return template -> {
            try (OwnRequests own = OwnRequests.begin()) {
                interceptor.apply(template);
            }
        };
    }

    public ResponseInterceptor.Chain enrich(ResponseInterceptor.Chain chain) {
        return context -> {
            ApplicationCall whole = undecoded.remove(context.response().request());
            return whole == null ? chain.next(context) : whole.watch(() -> chain.next(context));
        };
    }

    private Response watch(ApplicationCall whole, Response response) {
        whole.onStatus(response.status());
        if (!whole.hasWork() && whole.conflict().isEmpty()) {
            return response;
        }
        undecoded.put(response.request(), whole);
        Response.Body body = response.body();
        if (body == null || body.isRepeatable()) {
            return response;
        }
        try {
            return response.toBuilder()
                    .body(whole.watchBody(whole.watch(body::asInputStream)), body.length())
                    .build();
        } catch (IOException e) {
            response.close();
            throw new UncheckedIOException(e);
        }
    }

    private Optional<OutgoingCall> open(Request request) {
        return calls.open(
                BranchScope.current().orElse(null),
                request.httpMethod().name(),
                CallTarget.parse(request.url()),
                first(request.headers(), TransactionHeader.NAME));
    }

    private Response execute(ApplicationCall whole, Client client, Request first, Request.Options options)
            throws IOException {
        Request request = first;
        for (int hops = 0; ; hops++) {
            URI address = CallTarget.parse(request.url());
            Optional<OutgoingCall> opened = open(request);
            if (opened.isEmpty()) {
                return calls.isExcluded(address)
                        ? executeOutside(client, withoutCopies(request), options)
                        : client.execute(withoutCopies(request), options);
            }
            whole.add(opened.get());
            Response response = exchange(opened.get(), client, request, options);
            Optional<Redirect> redirect =
                    opened.get().handlesRedirects() && options.isFollowRedirects() && hops < Redirect.MAX_HOPS
                            ? Redirect.of(
                                    request.httpMethod().name(),
                                    address,
                                    response.status(),
                                    first(response.headers(), "Location"))
                            : Optional.empty();
            if (redirect.isEmpty()) {
                return response;
            }
            response.close();
            request = follow(request, redirect.get());
        }
    }

    /** Below a load balancer, an {@code OkHttpClient} bean would see only an instance's address, which is not excluded. */
    private static Response executeOutside(Client client, Request request, Request.Options options) throws IOException {
        try (BranchScope.Binding binding = BranchScope.bindNone()) {
            return client.execute(request, options);
        }
    }

    private Response exchange(OutgoingCall call, Client client, Request request, Request.Options options)
            throws IOException {
        call.markBlocking(request.httpMethod().name());
        String header = honorsDisabledRedirects(client) ? call.headerReportingRedirects() : call.header();
        QueuedCalls.Watch queue = calls.queuedCalls().watch(call, CallTarget.parse(request.url()));
        Response response;
        try (KnownHeaders.Exchange sending = calls.knownHeaders().beginExchange(call.scope(), header)) {
            response = client.execute(
                    withHeader(request, call, header), call.handlesRedirects() ? withoutRedirects(options) : options);
        } catch (Throwable e) {
            queue.onNoResponse();
            call.onFailure(e);
            throw e;
        }
        queue.onResponse(response.status());
        return record(call, request, response);
    }

    private Request withoutCopies(Request request) {
        return CopiedHeaders.of(calls, BranchScope.current().orElse(null))
                .replacement(name -> values(request.headers(), name))
                .map(kept -> withHeaders(request, kept))
                .orElse(request);
    }

    private static Request withHeader(Request request, OutgoingCall call, String header) {
        Map<String, String> added = new LinkedHashMap<>(
                OutgoingCall.cacheHeaders(call.scope(), request.httpMethod().name()));
        added.put(call.headerName(), header);
        return withHeaders(request, added);
    }

    private static Request withHeaders(Request request, Map<String, String> added) {
        Map<String, Collection<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(request.headers());
        headers.keySet().removeIf(OutgoingCall::isRequestHeader);
        added.forEach((name, value) -> headers.put(name, List.of(value)));
        return copy(request, request.httpMethod(), request.url(), headers, true);
    }

    private static Response record(OutgoingCall call, Request request, Response response) {
        try {
            call.onResponse(response.status(), name -> values(response.headers(), name));
            return response.toBuilder().request(request).build();
        } catch (RuntimeException e) {
            response.close();
            throw e;
        }
    }

    /**
     * Returns whether the client is known to honor disabled redirects. For any other client, the participant must
     * assume that redirects are followed.
     */
    private static boolean honorsDisabledRedirects(Client client) {
        String type = client.getClass().getName();
        return type.equals("feign.Client$Default")
                || type.equals("feign.Client$Proxied")
                || type.equals("feign.DefaultClient")
                || type.startsWith("feign.okhttp.")
                || type.startsWith("feign.hc5.")
                || type.startsWith("feign.http2client.");
    }

    private static Request.Options withoutRedirects(Request.Options options) {
        return new Request.Options(
                options.connectTimeout(),
                options.connectTimeoutUnit(),
                options.readTimeout(),
                options.readTimeoutUnit(),
                false);
    }

    private static Request follow(Request previous, Redirect redirect) {
        Map<String, Collection<String>> headers = new LinkedHashMap<>(previous.headers());
        headers.keySet().removeIf(name -> !redirect.forwardsHeader(name) || OutgoingCall.isRequestHeader(name));
        return copy(
                previous,
                Request.HttpMethod.valueOf(redirect.method()),
                redirect.uri().toString(),
                headers,
                redirect.keepsBody());
    }

    private static Request copy(
            Request previous,
            Request.HttpMethod method,
            String url,
            Map<String, Collection<String>> headers,
            boolean keepsBody) {
        return Request.create(
                method,
                url,
                headers,
                keepsBody ? previous.body() : null,
                previous.charset(),
                previous.requestTemplate());
    }

    private static @Nullable String first(Map<String, Collection<String>> headers, String name) {
        List<String> values = values(headers, name);
        return values == null || values.isEmpty() ? null : values.get(0);
    }

    private static @Nullable List<String> values(Map<String, Collection<String>> headers, String name) {
        Map<String, Collection<String>> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sorted.putAll(headers);
        Collection<String> found = sorted.get(name);
        return found == null ? null : List.copyOf(found);
    }
}
