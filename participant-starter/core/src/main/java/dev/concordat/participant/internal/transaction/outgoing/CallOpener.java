package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns a branch to each outgoing call of a global transaction, for all kinds of clients. An adapter for a
 * client opens a call, sends its header and reports the result. Thread-safe.
 */
public final class CallOpener {

    private static final Logger LOG = LoggerFactory.getLogger(CallOpener.class);
    private static final int MAX_CACHED = 1_000;
    private static final Duration CACHE_TTL = Duration.ofDays(1);

    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private final HostRules hosts;
    private final boolean acceptsStubs;
    private final ExpiringCache<String, ParticipantName> participants;
    private final WarnOnce warned;
    private final KnownServers servers;
    private final QueuedCalls queuedCalls;

    private volatile ContextlessWork contextless = ContextlessWork.rejecting();
    private volatile KnownHeaders knownHeaders = new KnownHeaders();
    private volatile Signatures signatures = Signatures.NONE;

    /**
     * Creates an instance that propagates to the listed hosts.
     *
     * @param nanoClock a monotonic clock, by which cached information about other services expires after a day
     * @param acceptsStubs whether a response without the branch header counts as that of a participant without branches
     */
    public CallOpener(HostRules hosts, LongSupplier nanoClock, boolean acceptsStubs) {
        this.acceptsStubs = acceptsStubs;
        this.hosts = hosts;
        this.participants = new ExpiringCache<>(MAX_CACHED, CACHE_TTL, nanoClock);
        this.warned = new WarnOnce(nanoClock);
        this.servers = new KnownServers(MAX_CACHED, CACHE_TTL, nanoClock);
        this.queuedCalls = new QueuedCalls(nanoClock);
        for (String entry : hosts.invalidEntries()) {
            LOG.warn(
                    "A host entry is invalid and matches nothing. Write host, host:port, *.suffix or a URL; address"
                            + " ranges and other wildcards are not supported, entry={}",
                    entry);
        }
    }

    /**
     * Opens a call of this thread's global transaction.
     *
     * @param existingHeader the request's existing value of {@link TransactionHeader#NAME}, if any
     * @return empty if the request gets no header here: there is no transaction, the host is excluded, or an outer
     *     adapter has already opened the call
     * @throws BranchRefusedException if the transaction has ended or timed out; the call must not be made
     */
    public Optional<OutgoingCall> open(URI address, @Nullable String existingHeader) {
        return open(BranchScope.current().orElse(null), address, existingHeader);
    }

    /** Like {@link #open(URI, String)}, for a scope that is not bound to the current thread. */
    public Optional<OutgoingCall> open(@Nullable BranchScope scope, URI address, @Nullable String existingHeader) {
        return openCall(scope, null, address, existingHeader);
    }

    private Optional<OutgoingCall> openCall(
            @Nullable BranchScope scope, @Nullable String method, URI address, @Nullable String existingHeader) {
        if (scope == null) {
            Optional<BranchScope> origin = ThreadBinding.strayThreadOrigin();
            if (origin.isPresent()) {
                return openOnStrayThread(origin.get(), address);
            }
            checkWithoutScope(() -> address);
            return Optional.empty();
        }
        if (isOpen(scope, existingHeader)) {
            return Optional.empty();
        }
        CallTarget callTarget = CallTarget.of(address);
        HostRules.Mode mode = hosts.classify(callTarget);
        if (scope.snapshot().isPresent()) {
            return SnapshotCall.open(scope, callTarget, mode, acceptsStubs);
        }
        if (scope.isReadOnly()) {
            scope.markRead();
        } else if (mode == HostRules.Mode.LISTED) {
            return Optional.of(enlist(scope, method, address));
        }
        return withoutBranch(scope, method, callTarget, mode);
    }

    /** Like {@link #open(BranchScope, URI, String)}. Rejects a request that may write at an unlisted host. */
    public Optional<OutgoingCall> open(
            @Nullable BranchScope scope, String method, URI address, @Nullable String existingHeader) {
        Optional<BranchScope> reading =
                scope == null ? scopeOfContextlessRead(method, () -> address) : Optional.empty();
        if (reading.isPresent()) {
            return openContextlessRead(reading.get(), address);
        }

        Optional<OutgoingCall> opened = openCall(scope, method, address, existingHeader);
        if (scope != null && existingHeader != null && opened.isEmpty() && isOpen(scope, existingHeader)) {
            checkSharedBranch(scope, existingHeader, method, address, !SAFE_METHODS.contains(method));
        }
        if (opened.filter(OutgoingCall::isEnlisted).isPresent() && SAFE_METHODS.contains(method)) {
            CapturedContext.markCallAsRead();
        }
        if (opened.isPresent() && !SAFE_METHODS.contains(method) && isUnlisted(address)) {
            throw reject(
                    opened.get().scope(),
                    AbortCode.UNLISTED_HOST,
                    CallTarget.of(address) + " is not called, because the request may write and its host is not"
                            + " listed. Add the host to concordat.propagation.hosts, or give up atomicity for it with"
                            + " concordat.propagation.excluded-hosts");
        }
        return opened;
    }

    /**
     * Checks a request with the header of an open call, as a lower client sends it. That call receives one response, so the
     * vote of an earlier, different request is lost.
     *
     * @param mayHideVote whether this request may write without the call seeing its response
     */
    void checkSharedBranch(BranchScope scope, String header, String method, URI address, boolean mayHideVote) {
        BranchId branch = TransactionHeader.parse(header).branch();
        if (scope.branches().calls().followsAnotherWrite(branch, method + " " + address.getRawPath(), mayHideVote)) {
            throw reject(
                    scope,
                    AbortCode.LOST_CALL,
                    "the request to " + CallTarget.of(address) + " has the branch of an earlier request, whose"
                            + " writes would be rolled back. Add the interceptor to the client that the application calls, and copy no"
                            + " Concordat header");
        }
    }

    /** Returns the scope in which a request of this thread, which has none, is a {@link ContextlessRead}. */
    public Optional<BranchScope> scopeOfContextlessRead(String method, Supplier<URI> address) {
        return SAFE_METHODS.contains(method) && isListed(address.get())
                ? ContextlessRead.scopeOfThread(contextless)
                : Optional.empty();
    }

    /** Opens one attempt of such a request, which a redirect may have led to another host. */
    public Optional<OutgoingCall> openContextlessRead(BranchScope scope, URI address) {
        return isExcluded(address)
                ? Optional.empty()
                : Optional.of(new ContextlessRead(
                        scope, CallTarget.of(address), isListed(address) ? signatures : Signatures.NONE));
    }

    /** Marks the whole transaction rollback-only, and returns the exception to throw. */
    public static BranchRefusedException reject(BranchScope scope, AbortCode reason, String detail) {
        return reject(scope, reason.wireName(), detail);
    }

    static BranchRefusedException reject(BranchScope scope, String reason, String detail) {
        scope.branches().setGlobalRollbackOnly(new AbortCause(reason, detail));
        return new BranchRefusedException(scope.transaction(), detail);
    }

    /** Checks a call that the current thread makes outside any transaction, because its task may have left one. */
    public void checkWithoutScope(Supplier<URI> target) {
        URI address = contextless.isPossible() ? target.get() : null;
        if (address == null || isExcluded(address)) {
            return;
        }
        SnapshotGuard.failSubmittersOfTask();
        if (contextless.isDetected() && isListed(address)) {
            contextless.report("a call to " + CallTarget.of(address), null);
        }
    }

    public void setContextlessWork(ContextlessWork guard) {
        contextless = guard;
    }

    public void setKnownHeaders(KnownHeaders headers) {
        knownHeaders = headers;
    }

    /** Sets the signatures of calls that have no transaction. The others use those of their scope. */
    public void setSignatures(Signatures applicationSignatures) {
        signatures = applicationSignatures;
    }

    public KnownHeaders knownHeaders() {
        return knownHeaders;
    }

    /** A thread without the transaction context cannot enlist a call, but may make those that need no branch. */
    private Optional<OutgoingCall> openOnStrayThread(BranchScope origin, URI address) {
        CallTarget callTarget = CallTarget.of(address);
        HostRules.Mode mode = hosts.classify(callTarget);
        if (mode != HostRules.Mode.EXCLUDED) {
            SnapshotGuard.rejectStrayThread(origin);
        }
        if (mode == HostRules.Mode.LISTED && !origin.isReadOnly()) {
            Guards.WRITES.rejectStrayThread();
            // The transaction has ended in the meantime.
            return Optional.empty();
        }
        return withoutBranch(origin, null, callTarget, mode);
    }

    private Optional<OutgoingCall> withoutBranch(
            BranchScope scope, @Nullable String method, CallTarget callTarget, HostRules.Mode mode) {
        if (mode == HostRules.Mode.EXCLUDED) {
            return Optional.empty();
        }
        if (mode == HostRules.Mode.UNLISTED) {
            warnOnce(callTarget);
        }
        return Optional.of(new ReadOnlyCall(scope, callTarget, mode == HostRules.Mode.LISTED, method));
    }

    /** Whether the address is in neither list. */
    public boolean isUnlisted(URI address) {
        return hosts.classify(CallTarget.of(address)) == HostRules.Mode.UNLISTED;
    }

    private OutgoingCall enlist(BranchScope scope, @Nullable String method, URI address) {
        if (scope.timeLeft().isZero()) {
            throw new BranchRefusedException(
                    scope.transaction(), "it has timed out, so " + CallTarget.of(address) + " is not called");
        }
        BranchId branch;
        try {
            branch = scope.branches().calls().open();
        } catch (IllegalStateException e) {
            throw new BranchRefusedException(
                    scope.transaction(),
                    CallTarget.of(address) + " is not called: " + e.getMessage()
                            + (scope.branches().isSealed()
                                    ? ". Wait for work on other threads before the method that began the transaction returns"
                                    : ""),
                    e);
        }
        knownHeaders.recordCall(scope.transaction(), branch);
        if (scope.rules().refusesStaleEntities()) {
            scope.loadedEntities().beforeCall(branch);
        }
        return new EnlistedCall(this, scope, branch, method, address);
    }

    /**
     * Returns whether the header belongs to a call that this scope has opened. A header that was copied from the
     * incoming request does not, and its votes would be lost.
     */
    public static boolean isOpen(BranchScope scope, @Nullable String existingHeader) {
        if (existingHeader == null) {
            return false;
        }
        try {
            TransactionHeader header = TransactionHeader.parse(existingHeader);
            return header.transaction().equals(scope.transaction())
                    && scope.branches().calls().isOpen(header.branch());
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /**
     * Returns the participant that previously responded at this address, so that an abort can name the participant of a
     * lost call.
     */
    @Nullable
    public ParticipantName participantAt(URI address) {
        return participants.get(String.valueOf(address.getAuthority())).orElse(null);
    }

    public boolean isListed(URI address) {
        return hosts.classify(CallTarget.of(address)) == HostRules.Mode.LISTED;
    }

    /** Whether a request must pass a hook, given the address with which its client queries a proxy selector. */
    public boolean needsHook(URI address) {
        return hosts.isCertainlyListed(CallTarget.of(address));
    }

    public boolean isExcluded(URI address) {
        return hosts.classify(CallTarget.of(address)) == HostRules.Mode.EXCLUDED;
    }

    KnownServers servers() {
        return servers;
    }

    public QueuedCalls queuedCalls() {
        return queuedCalls;
    }

    public boolean acceptsStubs() {
        return acceptsStubs;
    }

    public void recordParticipant(URI address, ParticipantName participant) {
        participants.put(String.valueOf(address.getAuthority()), participant);
    }

    /** Warns once per address that a participant has not confirmed the rules. */
    void warnOfOlderCallee(CallTarget callTarget) {
        if (warned.tryAcquire("rules " + callTarget.host() + ":" + callTarget.port())) {
            LOG.warn(
                    "A called service has not confirmed the rules of the transaction, so they end there. Let it return, and"
                            + " let proxies forward, the header Concordat-Rules, target={}",
                    callTarget);
        }
    }

    private void warnOnce(CallTarget callTarget) {
        if (warned.tryAcquire(callTarget.host())) {
            LOG.warn(
                    "A host that is called during global transactions is in neither concordat.propagation.hosts nor"
                            + " concordat.propagation.excluded-hosts. Add it to the first if it has the starter, and"
                            + " otherwise to the second. Until then, requests to it that may write are rejected, host={}",
                    callTarget.host().isEmpty() ? callTarget : callTarget.host());
        }
    }
}
