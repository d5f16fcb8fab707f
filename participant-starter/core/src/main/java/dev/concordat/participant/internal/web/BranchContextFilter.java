package dev.concordat.participant.internal.web;

import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.branch.ClusterLookup;
import dev.concordat.participant.internal.branch.OwningCluster;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.TransactionLocks;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.ClusterIds;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.async.WebAsyncUtils;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.util.WebUtils;

/**
 * Opens a branch context for a request that belongs to a global transaction, and adds the branch list to the response.
 * A request with the read-only marker gets a context that rejects writes.
 */
public final class BranchContextFilter extends OncePerRequestFilter {

    private static final int BAD_REQUEST = 400;
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;

    private final ParticipantName participant;
    private final ClusterLookup clusters;
    private final Function<BranchScope, @Nullable String> refusals;
    private final Withdrawal withdrawal;
    private volatile TransactionLocks locks = TransactionLocks.UNAVAILABLE;
    private final RequestForwarder forwarder;

    /**
     * Creates a filter that never forwards requests. {@code refusals} returns why no branch can currently begin in a
     * scope, or null.
     */
    public BranchContextFilter(
            ParticipantName participant, Function<BranchScope, @Nullable String> refusals, Withdrawal withdrawal) {
        this(participant, ClusterLookup.only(ClusterIds.STANDARD), refusals, withdrawal, "alone", HolderLocator.NONE);
    }

    /**
     * Creates a filter. {@code holderLocator} finds the instance that holds the local transaction of an earlier call, and
     * {@code instance} is the name of this instance.
     */
    public BranchContextFilter(
            ParticipantName participant,
            ClusterLookup clusters,
            Function<BranchScope, @Nullable String> refusals,
            Withdrawal withdrawal,
            String instance,
            HolderLocator holderLocator) {
        this.participant = participant;
        this.clusters = clusters;
        this.refusals = refusals;
        this.withdrawal = withdrawal;
        this.forwarder = new RequestForwarder(instance, holderLocator);
    }

    /** Sets where called methods acquire locks, and returns this filter. */
    public BranchContextFilter withLocks(TransactionLocks source) {
        locks = source;
        return this;
    }

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        return !isInTransaction(request);
    }

    /** Whether the request was made during a global transaction, enlisted or not. */
    static boolean isInTransaction(HttpServletRequest request) {
        return request.getHeader(TransactionHeader.NAME) != null || request.getHeader(ReadOnlyHeader.NAME) != null;
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        BranchesResponse wrapped = WebUtils.getNativeResponse(response, BranchesResponse.class);
        if (wrapped != null) {
            run(request, wrapped, response, chain);
            return;
        }
        if (request.getHeader(TransactionHeader.NAME) == null) {
            wrapped = openReadOnly(request, response);
        } else {
            TransactionHeader header = header(request, response);
            if (header == null || forwarder.forwardOrReject(request, response, header)) {
                return;
            }
            wrapped = open(header, response);
        }
        if (wrapped != null) {
            run(new BranchesRequest(request, wrapped), wrapped, wrapped, chain);
        }
    }

    private static BranchesResponse openReadOnly(HttpServletRequest request, HttpServletResponse response) {
        ReadOnlyHeader marker = ReadOnlyHeader.parse(String.valueOf(request.getHeader(ReadOnlyHeader.NAME)));
        BranchScope scope = BranchScope.readOnly(marker.timeLeft(), System::nanoTime);
        return new BranchesResponse(response, scope, new BranchesHeaderBuilder(scope, Withdrawal.NONE, true), false);
    }

    private static @Nullable TransactionHeader header(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        try {
            return TransactionHeader.parse(String.valueOf(request.getHeader(TransactionHeader.NAME)));
        } catch (IllegalArgumentException e) {
            new Problem(BAD_REQUEST, "invalid-request", "Malformed " + TransactionHeader.NAME, e.getMessage() + "")
                    .send(response);
            return null;
        }
    }

    private @Nullable BranchesResponse open(TransactionHeader header, HttpServletResponse response) throws IOException {
        OwningCluster cluster = clusters.resolve(header.cluster());
        if (cluster == null) {
            response.setHeader(BranchesHeader.NAME, "");
            new Problem(
                            CONFLICT,
                            "unknown-cluster",
                            "Unknown cluster",
                            "cluster '" + header.cluster() + "' decides this transaction, and " + participant
                                    + " does not use it; nothing was done. Set concordat.coordinator.clusters."
                                    + header.cluster() + ".urls there to its nodes")
                    .send(response);
            return null;
        }
        BranchRegistry registry = BranchRegistry.ofCall(header.branch(), participant);
        BranchScope scope = new BranchScope(
                header.transaction(), registry, header.timeLeft(), System::nanoTime, header.prepare(), cluster);
        scope.useLocks(locks);
        if (header.locked()) {
            scope.markLockedByCaller();
        }
        String refusal = refusals.apply(scope);
        if (refusal != null) {
            response.setHeader(BranchesHeader.NAME, "");
            response.setHeader("Retry-After", "1");
            new Problem(UNAVAILABLE, "overloaded", "Not accepting branches", refusal + "; nothing was done")
                    .send(response);
            return null;
        }
        return new BranchesResponse(
                response,
                scope,
                new BranchesHeaderBuilder(scope, withdrawal, header.redirectsReported()),
                header.acceptsCompactBranches());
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
        try {
            WebAsyncUtils.getAsyncManager(request)
                    .registerCallableInterceptor(
                            BranchContextFilter.class,
                            new ScopedCallable(response.scope(), response.headerBuilder()::markContextPropagated));
            chain.doFilter(request, chainResponse);
            returned = true;
        } finally {
            binding.close();
            if (request.isAsyncStarted()) {
                response.headerBuilder().markAsync();
            } else {
                response.finish(!returned, problem(request));
            }
        }
    }

    /** Returns the exception that a Spring MVC exception handler has converted into a response, if any. */
    private static @Nullable String problem(HttpServletRequest request) {
        return request.getAttribute("org.springframework.web.servlet.DispatcherServlet.EXCEPTION")
                        instanceof Throwable thrown
                ? thrown.toString()
                : null;
    }
}
