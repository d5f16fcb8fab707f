package dev.concordat.participant.internal.adapter.webflux;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.adapter.springweb.PortableHeaders;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.AsyncRequests;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import dev.concordat.participant.internal.transaction.outgoing.InnerRequests;
import dev.concordat.participant.internal.transaction.outgoing.LoadBalancers;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.QueuedCalls;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import dev.concordat.protocol.TransactionHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** Adds the filters to a {@code WebClient}, sends its calls and follows their redirects. Thread-safe. */
public final class WebFluxAdapter {

    private static final String ASSEMBLED_IN = WebFluxAdapter.class.getName() + ".assembledIn";

    private static final String CALL = WebFluxAdapter.class.getName() + ".call";

    private final CallOpener calls;
    private final ExchangeFilterFunction facade;

    /** {@code facade} is the element of a client's chain that calls this instance. */
    public WebFluxAdapter(CallOpener calls, ExchangeFilterFunction facade) {
        this.calls = calls;
        this.facade = facade;
    }

    public void customize(WebClient.Builder builder) {
        if (!has(builder, facade.getClass())) {
            install(builder);
        }
        builder.filters(InnermostFilter::addTo);
    }

    private void install(WebClient.Builder builder) {
        builder.defaultRequest(
                        request -> BranchScope.current().ifPresent(scope -> request.attribute(ASSEMBLED_IN, scope)))
                .filters(chain -> {
                    int index = LoadBalancers.indexIn(chain);
                    chain.add(index, facade);
                    if (index > 0) {
                        chain.add(0, WebFluxAdapter::watchOuterFilters);
                    }
                });
    }

    /** Runs above the filters that may turn a success into a failure. */
    private static Mono<ClientResponse> watchOuterFilters(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> {
            ApplicationCall whole = newCall(context);
            ClientRequest watched =
                    ClientRequest.from(request).attribute(CALL, whole).build();
            return WatchedClientResponse.of(counted(scope(request, context), () -> next.exchange(watched)), whole);
        });
    }

    /** A filter may fetch a token, and the connector may send the request, on any thread that has the scope. */
    private static Mono<ClientResponse> counted(@Nullable BranchScope scope, Supplier<Mono<ClientResponse>> exchange) {
        return scope == null
                ? exchange.get()
                : Mono.using(() -> AsyncRequests.begin(scope), requests -> exchange.get(), AsyncRequests::end);
    }

    public WebClient instrument(WebClient client) {
        WebClient.Builder builder = client.mutate();
        if (has(builder, facade.getClass()) && has(builder, InnermostFilter.class)) {
            return client;
        }
        customize(builder);
        return builder.build();
    }

    private static boolean has(WebClient.Builder builder, Class<?> filter) {
        List<ExchangeFilterFunction> chain = new ArrayList<>();
        builder.filters(chain::addAll);
        return chain.stream().anyMatch(filter::isInstance);
    }

    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> {
            boolean inAnotherCall = context.hasKey(InnermostFilter.KEY);
            if (inAnotherCall && request.headers().getFirst(TransactionHeader.NAME) != null) {
                // The application has added this filter again.
                return next.exchange(request);
            }
            ApplicationCall whole =
                    request.attribute(CALL).orElse(null) instanceof ApplicationCall outer ? outer : newCall(context);
            BranchScope scope = scope(request, context);
            Mono<ClientResponse> response =
                    WatchedClientResponse.of(counted(scope, () -> exchange(scope, whole, request, next, 0)), whole);
            // A call that a filter makes through another client is none of its own client's requests.
            return inAnotherCall ? response.contextWrite(inherited -> inherited.delete(InnermostFilter.KEY)) : response;
        });
    }

    /** Creates a call that also fails if the publisher fails which a client bean has returned. */
    private static ApplicationCall newCall(ContextView context) {
        return new ApplicationCall(context.<WatchedWebClient.Result>getOrEmpty(WatchedWebClient.Result.class)
                .map(WatchedWebClient.Result::call)
                .orElse(null));
    }

    static @Nullable BranchScope scope(ClientRequest request, ContextView context) {
        if (context.getOrDefault(BranchScope.CONTEXT_KEY, null) instanceof BranchScope scope) {
            return scope;
        }
        boolean outside =
                Boolean.TRUE.equals(context.getOrDefault(ThreadBinding.OUTSIDE_KEY, ThreadBinding.isOutside()));
        return BranchScope.current()
                .orElseGet(() -> !outside && request.attribute(ASSEMBLED_IN).orElse(null) instanceof BranchScope scope
                        ? scope
                        : null);
    }

    private Mono<ClientResponse> exchange(
            @Nullable BranchScope scope,
            ApplicationCall whole,
            ClientRequest request,
            ExchangeFunction next,
            int hops) {
        Optional<OutgoingCall> opened;
        try {
            opened = calls.open(
                    scope,
                    request.method().name(),
                    request.url(),
                    request.headers().getFirst(TransactionHeader.NAME));
        } catch (BranchRefusedException e) {
            return Mono.error(e);
        }
        CopiedHeaders copies = CopiedHeaders.of(calls, scope);
        if (opened.isEmpty()) {
            return removingCopies(copies, next).exchange(request);
        }
        OutgoingCall call = opened.get();
        String header = call.header();
        InnerRequests inner = new InnerRequests(calls, call, request.url(), header);
        ExchangeFilterFunction innermost = (sent, end) -> exchangeInner(inner, whole, sent, end);
        NonRedirectingConnector.CallMarker redirectState = new NonRedirectingConnector.CallMarker();
        ExchangeFunction below = sent -> next.exchange(ClientRequest.from(sent)
                        .attribute(InnermostFilter.KEY, innermost)
                        .build())
                .doOnNext(response -> inner.onReturn());
        ExchangeFunction marked = removingCopies(copies.withAdapterHeader(Map.of(call.headerName(), header)), next);
        return send(call, header, whole, request, call.isEnlisted() ? below : marked)
                .contextWrite(context -> call.handlesRedirects()
                        ? context.put(NonRedirectingConnector.CallMarker.class, redirectState)
                        : context)
                .contextWrite(context -> call.isEnlisted() ? context.put(InnermostFilter.KEY, innermost) : context)
                .doOnNext(response -> {
                    if (!inner.isUsed()) {
                        whole.checkRepeat(call, request.method().name(), request.url());
                    }
                })
                .flatMap(response -> {
                    Optional<Redirect> redirect = redirectState.isRedirectLeftToFilter() && hops < Redirect.MAX_HOPS
                            ? redirect(request, response)
                            : Optional.empty();
                    return redirect.isEmpty()
                            ? Mono.just(response)
                            : response.releaseBody()
                                    .then(Mono.defer(() ->
                                            exchange(scope, whole, follow(request, redirect.get()), next, hops + 1)));
                });
    }

    /** Returns a function that removes copies, and again after the inner filters unless an outer call observes those. */
    private static ExchangeFunction removingCopies(CopiedHeaders copies, ExchangeFunction next) {
        if (!copies.arePossible()) {
            return next;
        }
        ExchangeFilterFunction innermost = (sent, end) -> end.exchange(withoutCopies(copies, sent));
        return request -> next.exchange(ClientRequest.from(withoutCopies(copies, request))
                .attributes(attributes -> attributes.putIfAbsent(InnermostFilter.KEY, innermost))
                .build());
    }

    private static ClientRequest withoutCopies(CopiedHeaders copies, ClientRequest request) {
        return copies.replacement(name -> PortableHeaders.get(request.headers(), name))
                .map(kept -> withoutHeaders(request)
                        .headers(headers -> kept.forEach(headers::set))
                        .build())
                .orElse(request);
    }

    private Mono<ClientResponse> exchangeInner(
            InnerRequests inner, ApplicationCall whole, ClientRequest request, ExchangeFunction end) {
        String method = request.method().name();
        return inner.open(method, request.url(), request.headers().getFirst(TransactionHeader.NAME))
                .map(call -> send(call, call.header(), whole, request, end)
                        .doOnNext(response -> whole.checkRepeat(call, method, inner.addressForRepeats(request.url()))))
                .orElseGet(() -> end.exchange(withoutHeaders(request).build()));
    }

    private Mono<ClientResponse> send(
            OutgoingCall call, String header, ApplicationCall whole, ClientRequest request, ExchangeFunction next) {
        whole.add(call);
        ClientRequest sent = withoutHeaders(request)
                .headers(headers -> {
                    headers.set(call.headerName(), header);
                    OutgoingCall.cacheHeaders(call.scope(), request.method().name())
                            .forEach(headers::set);
                })
                .build();
        KnownHeaders.Exchange sending = calls.knownHeaders().beginExchange(call.scope(), header);
        QueuedCalls.Watch queue = calls.queuedCalls().watch(call, request.url());
        Mono<ClientResponse> exchange;
        try {
            exchange = next.exchange(sent);
        } catch (Throwable e) {
            sending.cancel();
            queue.onNoResponse();
            call.onFailure(e);
            throw e;
        }
        return exchange.doOnSuccess(response -> sending.close())
                .doOnNext(response -> queue.onResponse(response.statusCode().value()))
                .doFinally(signal -> {
                    sending.cancel();
                    queue.onNoResponse();
                })
                .flatMap(response -> recordResponse(call, response))
                .doOnError(call::onFailure)
                .doOnCancel(() -> call.onNoResponse("the call was canceled"));
    }

    private static ClientRequest.Builder withoutHeaders(ClientRequest request) {
        return ClientRequest.from(request)
                .headers(headers -> PortableHeaders.removeIf(headers, OutgoingCall::isRequestHeader));
    }

    private static Mono<ClientResponse> recordResponse(OutgoingCall call, ClientResponse response) {
        try {
            HttpHeaders headers = response.headers().asHttpHeaders();
            call.onResponse(response.statusCode().value(), name -> PortableHeaders.get(headers, name));
            return Mono.just(response);
        } catch (RuntimeException e) {
            return response.releaseBody().then(Mono.error(e));
        }
    }

    private static Optional<Redirect> redirect(ClientRequest request, ClientResponse response) {
        return Redirect.of(
                request.method().name(),
                request.url(),
                response.statusCode().value(),
                response.headers().asHttpHeaders().getFirst(HttpHeaders.LOCATION));
    }

    private static ClientRequest follow(ClientRequest previous, Redirect redirect) {
        ClientRequest.Builder next = withoutHeaders(previous)
                .url(redirect.uri())
                .method(HttpMethod.valueOf(redirect.method()))
                .headers(headers -> PortableHeaders.removeIf(headers, name -> !redirect.forwardsHeader(name)));
        return (redirect.keepsBody() ? next : next.body(BodyInserters.empty())).build();
    }
}
