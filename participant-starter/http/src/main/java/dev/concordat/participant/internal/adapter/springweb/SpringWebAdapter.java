package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import dev.concordat.participant.internal.transaction.outgoing.InnerRequests;
import dev.concordat.participant.internal.transaction.outgoing.LoadBalancers;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.QueuedCalls;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/** Sends the calls of {@code RestClient} and {@code RestTemplate}, and follows their redirects. Thread-safe. */
public final class SpringWebAdapter {

    private final CallOpener calls;
    private final ClientHttpRequestInterceptor facade;

    /**
     * Creates the adapter of one interceptor.
     *
     * @param facade the element of a client's chain that calls this instance
     */
    public SpringWebAdapter(CallOpener calls, ClientHttpRequestInterceptor facade) {
        this.calls = calls;
        this.facade = facade;
    }

    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        FallbackInterceptor.detach(request);
        ApplicationCall whole = request.getAttributes().get(CallFailures.ATTRIBUTE) instanceof ApplicationCall earlier
                ? earlier
                : new ApplicationCall();
        ClientHttpResponse response;
        try (OwnRequests own = OwnRequests.begin()) {
            response = whole.watch(() -> followRedirects(whole, request, body, execution));
        }
        if (!whole.needsResult()) {
            return response;
        }
        request.getAttributes().put(CallFailures.ATTRIBUTE, whole);
        whole.onStatus(whole.watch(response::getStatusCode).value());
        return new WatchedResponse(response, whole);
    }

    private ClientHttpResponse followRedirects(
            ApplicationCall whole, HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        HttpRequest hop = request;
        byte[] content = body;
        for (int hops = 0; ; hops++) {
            URI address = address(request, hop);
            BranchScope scope = BranchScope.current().orElse(null);
            String header = hop.getHeaders().getFirst(TransactionHeader.NAME);
            // A restored client may call third parties. It sends the read-only marker to an unlisted host, whatever the
            // method.
            Optional<OutgoingCall> opened = RestoredClient.of(request).isPresent() && calls.isUnlisted(address)
                    ? calls.open(scope, address, header)
                    : calls.open(scope, hop.getMethod().name(), address, header);
            if (hops > 0) {
                InterceptorChain.rewindTo(facade, 1, execution);
            }
            ClientHttpResponse response;
            try {
                if (opened.isEmpty()) {
                    CopiedHeaders copies = CopiedHeaders.of(calls, scope);
                    removeCopies(copies, hop);
                    // The interceptor that has opened a call observes the end of its chain.
                    boolean isOpen = scope != null && CallOpener.isOpen(scope, header);
                    return (isOpen ? execution : removingCopies(copies, hop, execution)).execute(hop, content);
                }
                response = exchangeThroughInterceptors(opened.get(), whole, address, hop, content, execution);
            } finally {
                // An outer interceptor may retry.
                if (scope != null) {
                    InterceptorChain.rewindTo(facade, 0, execution);
                }
            }
            Optional<Redirect> redirect = hops < Redirect.MAX_HOPS ? redirect(hop, response) : Optional.empty();
            if (redirect.isEmpty()) {
                return response;
            }
            response.close();
            hop = new RedirectedRequest(hop, redirect.get());
            content = redirect.get().keepsBody() ? content : new byte[0];
        }
    }

    /** Returns an execution that removes the copies which inner interceptors add. */
    private ClientHttpRequestExecution removingCopies(
            CopiedHeaders copies, HttpRequest request, ClientHttpRequestExecution execution) {
        if (!copies.arePossible()) {
            return execution;
        }
        return InterceptorChain.below(facade, request, execution)
                .map(chain -> chain.endingWith((sent, content, end) -> {
                    removeCopies(copies, sent);
                    return end.execute(sent, content);
                }))
                .orElse(execution);
    }

    private static void removeCopies(CopiedHeaders copies, HttpRequest request) {
        HttpHeaders headers = request.getHeaders();
        copies.replacement(name -> PortableHeaders.get(headers, name)).ifPresent(kept -> {
            PortableHeaders.removeIf(headers, OutgoingCall::isRequestHeader);
            kept.forEach(headers::set);
        });
    }

    /** Below a load balancer, an instance that is in neither host list is classified by the name of its service. */
    private URI address(HttpRequest first, HttpRequest hop) {
        URI address = hop.getURI();
        return first.getAttributes().get(LoadBalancers.SERVICE_URL) instanceof URI service
                        && Objects.equals(
                                address.getRawAuthority(), first.getURI().getRawAuthority())
                        && calls.isUnlisted(address)
                ? service
                : address;
    }

    private ClientHttpResponse exchangeThroughInterceptors(
            OutgoingCall call,
            ApplicationCall whole,
            URI address,
            HttpRequest request,
            byte[] body,
            ClientHttpRequestExecution execution)
            throws IOException {
        if (!call.isEnlisted()) {
            String marker = call.header();
            CopiedHeaders copies =
                    CopiedHeaders.of(calls, call.scope()).withAdapterHeader(Map.of(call.headerName(), marker));
            return exchange(call, marker, address, request, body, removingCopies(copies, request, execution));
        }
        call.markBlocking(request.getMethod().name());
        InterceptorChain chain =
                InterceptorChain.below(facade, request, execution).orElse(null);
        if (chain == null) {
            return exchangeOnce(call, whole, request.getURI(), request, body, execution);
        }
        String header = call.header();
        InnerRequests inner = new InnerRequests(calls, call, address, header);
        whole.add(call);
        ClientHttpRequestExecution below = chain.endingWith((sent, content, end) -> {
            Optional<OutgoingCall> opened = inner.open(
                    sent.getMethod().name(), sent.getURI(), sent.getHeaders().getFirst(TransactionHeader.NAME));
            if (opened.isPresent()) {
                return exchangeOnce(opened.get(), whole, inner.addressForRepeats(sent.getURI()), sent, content, end);
            }
            PortableHeaders.removeIf(sent.getHeaders(), OutgoingCall::isRequestHeader);
            return end.execute(sent, content);
        });
        return exchange(call, header, address, request, body, (sent, content) -> {
            ClientHttpResponse response = below.execute(sent, content);
            inner.onReturn();
            return response;
        });
    }

    private ClientHttpResponse exchangeOnce(
            OutgoingCall call,
            ApplicationCall whole,
            URI address,
            HttpRequest request,
            byte[] body,
            ClientHttpRequestExecution execution)
            throws IOException {
        whole.add(call);
        ClientHttpResponse response = exchange(call, call.header(), address, request, body, execution);
        whole.checkRepeat(call, request.getMethod().name(), address);
        return response;
    }

    private ClientHttpResponse exchange(
            OutgoingCall call,
            String header,
            URI address,
            HttpRequest request,
            byte[] body,
            ClientHttpRequestExecution execution)
            throws IOException {
        PortableHeaders.removeIf(request.getHeaders(), OutgoingCall::isRequestHeader);
        request.getHeaders().set(call.headerName(), header);
        OutgoingCall.cacheHeaders(call.scope(), request.getMethod().name()).forEach(request.getHeaders()::set);
        QueuedCalls.Watch queue = calls.queuedCalls().watch(call, address);
        ClientHttpResponse response;
        // An inner interceptor may have moved the request to another thread.
        try (OwnRequests own = OwnRequests.begin();
                KnownHeaders.Exchange sending = calls.knownHeaders().beginExchange(call.scope(), header)) {
            response = execution.execute(request, body);
        } catch (Throwable e) {
            queue.onNoResponse();
            call.onFailure(e);
            throw e;
        }
        try {
            HttpHeaders headers = response.getHeaders();
            int status = response.getStatusCode().value();
            queue.onResponse(status);
            if (call.isEnlisted()) {
                RestoredClient.of(request).ifPresent(client -> client.warnIfParticipating(address, headers));
            }
            call.onResponse(status, name -> PortableHeaders.get(headers, name));
            return response;
        } catch (Throwable e) {
            queue.onNoResponse();
            call.onFailure(e);
            response.close();
            throw e;
        }
    }

    private static Optional<Redirect> redirect(HttpRequest request, ClientHttpResponse response) throws IOException {
        return DeferredResponse.isRedirectToFollow(response)
                ? Redirect.of(
                        request.getMethod().name(),
                        request.getURI(),
                        response.getStatusCode().value(),
                        response.getHeaders().getFirst(HttpHeaders.LOCATION))
                : Optional.empty();
    }

    /** A response whose read errors are failures of its call. */
    private record WatchedResponse(ClientHttpResponse delegate, ApplicationCall call) implements ForwardingResponse {

        @Override
        public InputStream getBody() throws IOException {
            return call.watchBody(call.watch(delegate::getBody));
        }
    }

    /** The next request of a call that was redirected. */
    private static final class RedirectedRequest extends HttpRequestWrapper {

        private final Redirect redirect;
        private final HttpHeaders headers = new HttpHeaders();

        RedirectedRequest(HttpRequest previous, Redirect redirect) {
            super(previous);
            this.redirect = redirect;
            previous.getHeaders().forEach((name, values) -> {
                if (redirect.forwardsHeader(name) && !OutgoingCall.isRequestHeader(name)) {
                    headers.addAll(name, values);
                }
            });
        }

        @Override
        public URI getURI() {
            return redirect.uri();
        }

        @Override
        public HttpMethod getMethod() {
            return HttpMethod.valueOf(redirect.method());
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }
    }
}
