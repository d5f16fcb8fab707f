package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.outgoing.ApplicationCall;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import dev.concordat.participant.internal.transaction.outgoing.CallTarget;
import dev.concordat.participant.internal.transaction.outgoing.CopiedHeaders;
import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import dev.concordat.participant.internal.transaction.outgoing.QueuedCalls;
import dev.concordat.participant.internal.transaction.outgoing.Retries;
import dev.concordat.participant.internal.transaction.outgoing.SnapshotCall;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.NameValuePair;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/** One call of an Apache client, classic or asynchronous. It is kept in the call's context while the client executes it. */
final class HttpComponentsCall {

    private static final String ATTRIBUTE = HttpComponentsCall.class.getName();

    private final CallOpener calls;
    private final @Nullable BranchScope scope = BranchScope.current().orElse(null);
    private final CopiedHeaders copies;
    private final ApplicationCall whole = new ApplicationCall();
    private final Retries<OutgoingCall> retries = new Retries<>();
    private volatile @Nullable BranchScope reading;
    private volatile QueuedCalls.Watch queue = QueuedCalls.Watch.NONE;

    HttpComponentsCall(CallOpener calls) {
        this.calls = calls;
        this.copies = CopiedHeaders.of(calls, scope);
    }

    static Optional<HttpComponentsCall> in(@Nullable HttpContext context) {
        return context != null && context.getAttribute(ATTRIBUTE) instanceof HttpComponentsCall call
                ? Optional.of(call)
                : Optional.empty();
    }

    ApplicationCall whole() {
        return whole;
    }

    void begin(HttpContext context) {
        context.setAttribute(ATTRIBUTE, this);
    }

    /** Inspects the application's thread now, because an asynchronous client continues on its own. */
    void checkThread(HttpRequest request) {
        if (scope == null) {
            reading = calls.scopeOfContextlessRead(request.getMethod(), () -> address(request))
                    .orElse(null);
            if (reading == null) {
                var unused = calls.open(null, request.getMethod(), address(request), null);
            }
        }
    }

    /** Call this directly above the client's cache, because a retry or redirect starts from the application's request. */
    void bypassCache(HttpRequest request) {
        if (scope != null && !calls.isExcluded(address(request))) {
            OutgoingCall.cacheHeaders(scope, request.getMethod()).forEach(request::setHeader);
        }
    }

    /** Records that the client makes no more attempts. */
    void end() {
        retries.end();
    }

    /** Opens one exchange, and sets its header. */
    Optional<OutgoingCall> open(HttpRequest request) {
        Header existing = request.getFirstHeader(TransactionHeader.NAME);
        Header marker = request.getFirstHeader(ReadOnlyHeader.NAME);
        URI address = address(request);
        BranchScope read = reading;
        Optional<OutgoingCall> opened = retries.next(
                address,
                () -> read != null
                        ? calls.openContextlessRead(read, address)
                        : SnapshotCall.openBelowBalancer(
                                        calls, scope, address, marker == null ? null : marker.getValue())
                                .or(() -> calls.open(
                                        scope,
                                        request.getMethod(),
                                        address,
                                        existing == null ? null : existing.getValue())));
        opened.ifPresent(call -> {
            whole.add(call);
            queue = calls.queuedCalls().watch(call, address);
            OutgoingCall.REQUEST_HEADERS.forEach(request::removeHeaders);
            request.setHeader(call.headerName(), call.headerReportingRedirects());
        });
        return opened;
    }

    /** Returns the request to send after {@link #open}. */
    <R extends HttpRequest> R withoutCopies(R request, Class<R> type, Optional<OutgoingCall> opened) {
        Map<String, String> own = opened.map(OutgoingCall::headerName)
                .map(name -> Map.of(name, request.getFirstHeader(name).getValue()))
                .orElse(Map.of());
        return HttpComponentsCopiedHeaders.remove(request, type, copies.withAdapterHeader(own));
    }

    void onResponse(OutgoingCall call, HttpRequest request, HttpResponse response) {
        queue.onResponse(response.getCode());
        retries.onResponse(response.getCode());
        call.onResponse(
                response.getCode(),
                name -> Arrays.stream(response.getHeaders(name))
                        .map(NameValuePair::getValue)
                        .toList());
        whole.checkRepeat(call, request.getMethod(), address(request));
    }

    void onNoResponse(OutgoingCall call, HttpRequest request, Throwable failure) {
        queue.onNoResponse();
        retries.onNoResponse(call, address(request), failure);
    }

    private static URI address(HttpRequest request) {
        try {
            return request.getUri();
        } catch (URISyntaxException e) {
            return CallTarget.parse(e.getInput());
        }
    }
}
