package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ErrorHandling;
import dev.concordat.participant.internal.transaction.context.PlainRequest;
import dev.concordat.participant.internal.transaction.context.ServedDuringShutdown;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.incoming.CallRejectedException;
import dev.concordat.participant.internal.transaction.incoming.CallerConnections;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.IncomingCall;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.incoming.ResponseGate;
import dev.concordat.participant.internal.transaction.incoming.StatusCheck;
import dev.concordat.participant.internal.transaction.incoming.TicketCall;
import dev.concordat.participant.internal.transaction.incoming.TicketCalls;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.SnapshotHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.TlsSource;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionException;
import org.springframework.web.context.request.async.WebAsyncUtils;
import org.springframework.web.util.DisconnectedClientHelper;
import org.springframework.web.util.WebUtils;

/**
 * Opens a branch context for a request that belongs to a global transaction, and adds the branch list to the response.
 * A request with the read-only marker gets a context that rejects writes.
 */
public final class BranchContextFilter implements Filter {

    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    /** The request attribute that keeps a forward from opening its request again. */
    private static final String OPENED = BranchContextFilter.class.getName() + ".opened";

    /** The request attribute that holds the scope while a dispatch is inside this filter. */
    private static final String RUNNING = BranchContextFilter.class.getName() + ".running";

    private final IncomingCalls calls;
    private final @Nullable TicketCalls tickets;
    private final RequestForwarder forwarder;

    /** Creates a filter that rejects plain REST callers. */
    public BranchContextFilter(IncomingCalls calls) {
        this(calls, null, null);
    }

    /** {@code forwardingTls} is null to forward calls with the JVM's trust store. */
    public BranchContextFilter(IncomingCalls calls, @Nullable TicketCalls tickets, @Nullable TlsSource forwardingTls) {
        this.calls = calls;
        this.tickets = tickets;
        this.forwarder =
                new RequestForwarder(calls.instance(), calls.holderLocator(), calls.signatures(), forwardingTls);
    }

    /** A gRPC servlet's calls get their scope from the gRPC interceptor, and their responses must not be buffered. */
    private static boolean isGrpc(HttpServletRequest request) {
        String type = String.valueOf(request.getContentType());
        return request.getProtocol().startsWith("HTTP/2")
                && (type.equals("application/grpc") || type.startsWith("application/grpc+"));
    }

    /** Whether the request was made during a global transaction, enlisted or not. */
    static boolean isInTransaction(HttpServletRequest request) {
        return request.getHeader(TransactionHeader.NAME) != null || request.getHeader(ReadOnlyHeader.NAME) != null;
    }

    /** Records that the controller has thrown, if this filter runs the request in a scope. */
    static void onHandlerException(HttpServletRequest request, Exception thrown) {
        if (request.getAttribute(RUNNING) instanceof BranchScope scope) {
            scope.conflicts().onUnhandled(thrown);
            ErrorHandling.begin(scope);
        }
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        if (request instanceof HttpServletRequest http && isInTransaction(http) && !isGrpc(http)) {
            dispatch(http, (HttpServletResponse) response, chain);
        } else if (request instanceof HttpServletRequest http && !SAFE_METHODS.contains(http.getMethod())) {
            try (BranchScope.Binding plain = PlainRequest.begin()) {
                chain.doFilter(request, response);
            }
        } else {
            chain.doFilter(request, response);
        }
    }

    /** The first dispatch that arrives here opens the call. It is a forward if an earlier filter has rewritten the URL. */
    private void dispatch(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        BranchesResponse wrapped = WebUtils.getNativeResponse(response, BranchesResponse.class);
        boolean errorPage = request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI) != null;
        boolean forward = request.getDispatcherType() == DispatcherType.FORWARD;
        if (wrapped != null && request.getAttribute(RUNNING) != null) {
            if (forward) {
                // Jetty resets only its own buffer before a forward.
                wrapped.resetBuffer();
            }
            chain.doFilter(request, response);
            if (forward && !request.isAsyncStarted()) {
                wrapped.markForwardEnded();
            }
        } else if (errorPage || (forward && wrapped == null && request.getAttribute(OPENED) != null)) {
            chain.doFilter(request, response);
        } else if (wrapped != null) {
            run(request, wrapped, response, chain);
        } else {
            request.setAttribute(OPENED, true);
            BranchesRequest opened = open(request, response);
            if (opened != null) {
                run(opened, opened.response(), opened.response(), chain);
            }
        }
    }

    /** Returns null if the request belongs to a snapshot that another instance holds. */
    private @Nullable BranchesRequest openReadOnly(HttpServletRequest request, HttpServletResponse response)
            throws IOException, CallRejectedException {
        IncomingCall call = calls.openReadOnly(String.valueOf(request.getHeader(ReadOnlyHeader.NAME)));
        Optional<SnapshotHeader> snapshot = call.scope().snapshot();
        Optional<HolderLocator.Holder> holder = snapshot.flatMap(calls::findSnapshotHolder);
        if (holder.isEmpty()) {
            return new BranchesRequest(request, new BranchesResponse(response, call, ResponseGate.OPEN));
        }
        forwarder.forwardOrReject(request, response, snapshot.orElseThrow(), holder.get());
        return null;
    }

    /** Returns null if the request was forwarded or rejected. */
    private @Nullable BranchesRequest open(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        String value = request.getHeader(TransactionHeader.NAME);
        try {
            if (value == null) {
                return openReadOnly(request, response);
            }
            if (tickets != null && TicketContext.isIn(value)) {
                TicketCall ticket = tickets.accept(value);
                HttpServletRequest ordinary =
                        new TicketlessRequest(request, ticket.parameters().format(ticket.header()));
                return open(ordinary, response, ticket.header(), ticket.parameters(), ticket);
            }
            TransactionHeader header = calls.accept(value);
            CallParameters parameters = CallParameters.parse(value).forRequest(request.getMethod());
            return open(request, response, header, parameters, null);
        } catch (CallRejectedException e) {
            if (e.hasBranchList()) {
                e.problem().rejectionHeaders().forEach(response::setHeader);
            }
            Problems.send(response, e.problem());
            return null;
        }
    }

    private @Nullable BranchesRequest open(
            HttpServletRequest request,
            HttpServletResponse response,
            TransactionHeader header,
            CallParameters parameters,
            @Nullable TicketCall ticket)
            throws IOException, CallRejectedException {
        StatusCheck gate = new StatusCheck(header, ticket, request.getRequestURI());
        request.setAttribute(StatusCheckFilter.ATTRIBUTE, gate);
        if (forwarder.forwardOrReject(request, response, header, parameters, gate)) {
            return null;
        }
        IncomingCall call = calls.open(header, parameters);
        if (request.getAttribute(ConnectionDrainFilter.ATTRIBUTE) instanceof CallerConnections.Request arrival
                && arrival.isServedDuringShutdown(calls.holderLocator().isHeldLocally(header.transaction()))) {
            ServedDuringShutdown.mark(call.scope());
        }

        if (ticket != null || Signatures.isSigned(request.getHeader(TransactionHeader.NAME))) {
            call.markSignedFor(request.getServerName());
        }
        if (ticket != null) {
            call.markPlainCaller();
        }
        if (SAFE_METHODS.contains(request.getMethod())) {
            call.markSafe();
        }
        return new BranchesRequest(request, new BranchesResponse(response, call, gate));
    }

    /**
     * {@code chainResponse} is the response to pass down the chain: the starter's wrapper or, in an async dispatch, the
     * wrappers that inner filters have put around it.
     */
    private static void run(
            HttpServletRequest request, BranchesResponse response, HttpServletResponse chainResponse, FilterChain chain)
            throws ServletException, IOException {
        BranchScope.Binding binding = response.scope().bind();
        boolean returned = false;
        request.setAttribute(RUNNING, response.scope());
        try (BranchScope.Binding dispatch = ErrorHandling.openDispatch()) {
            WebAsyncUtils.getAsyncManager(request)
                    .registerCallableInterceptor(BranchContextFilter.class, new ScopedCallable(response.call()));
            chain.doFilter(request, chainResponse);
            returned = true;
        } finally {
            binding.close();
            request.removeAttribute(RUNNING);
            if (request.isAsyncStarted()) {
                response.call().markAsync();
            } else {
                Throwable handled = handledException(request);
                if (handled != null && isMistakenForDisconnect(handled, response)) {
                    response.scope()
                            .branches()
                            .local()
                            .recordRollback(new LocalWork("a handler that has failed", false));
                }
                response.finish(!returned, handled == null ? null : handled.toString());
            }
        }
    }

    /** Returns the exception that a Spring MVC exception handler has converted into a response, if any. */
    private static @Nullable Throwable handledException(HttpServletRequest request) {
        return request.getAttribute("org.springframework.web.servlet.DispatcherServlet.EXCEPTION")
                        instanceof Throwable thrown
                ? thrown
                : null;
    }

    /**
     * Before 7.1, Spring MVC takes any {@code EOFException} for a client that has left, also one from a cache or a third party,
     * and then leaves the status at 200. A local transaction's failure has been recorded already if it counts.
     */
    private static boolean isMistakenForDisconnect(Throwable handled, BranchesResponse response) {
        return response.isEmptySuccess()
                && !(handled instanceof TransactionException)
                && DisconnectedClientHelper.isClientDisconnectedException(handled);
    }
}
