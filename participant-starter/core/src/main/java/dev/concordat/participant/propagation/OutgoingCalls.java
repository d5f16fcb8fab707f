package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.guard.Guards;
import dev.concordat.participant.internal.http.Target;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns a branch to each outgoing call of a global transaction, for all kinds of HTTP clients. An adapter for a
 * client opens a call, sends its header and reports the result. Thread-safe.
 */
public final class OutgoingCalls {

    private static final Logger LOG = LoggerFactory.getLogger(OutgoingCalls.class);
    private static final int MAX_REMEMBERED = 1_000;
    private static final Duration KEPT = Duration.ofDays(1);

    private final HostRules hosts;
    private final boolean acceptsStubs;
    private final ExpiringCache<String, ParticipantName> seen;
    private final ExpiringCache<String, Boolean> warned;

    /** Creates an instance that propagates to these hosts. */
    public OutgoingCalls(PropagationHosts hosts) {
        this(hosts, System::nanoTime);
    }

    /** {@code nanos} is a monotonic clock, by which cached information about other services expires after a day. */
    OutgoingCalls(PropagationHosts hosts, LongSupplier nanos) {
        this(hosts, nanos, false);
    }

    /**
     * Creates an instance for tests only. It takes a response without the branch header for that of a participant without
     * branches, which in production would hide writes that are not atomic.
     */
    public static OutgoingCalls acceptingStubs(PropagationHosts hosts) {
        return new OutgoingCalls(hosts, System::nanoTime, true);
    }

    private OutgoingCalls(PropagationHosts hosts, LongSupplier nanos, boolean acceptsStubs) {
        this.acceptsStubs = acceptsStubs;
        this.hosts = new HostRules(hosts);
        this.seen = new ExpiringCache<>(MAX_REMEMBERED, KEPT, nanos);
        this.warned = new ExpiringCache<>(MAX_REMEMBERED, KEPT, nanos);
        for (String entry : this.hosts.invalidEntries()) {
            LOG.warn(
                    "A host entry is invalid and matches nothing. Write host, host:port, *.suffix or a URL; address"
                            + " ranges and other wildcards are not supported, entry={}",
                    entry);
        }
    }

    /**
     * Opens a call of this thread's global transaction.
     *
     * @param present the request's existing value of {@link TransactionHeader#NAME}, if any
     * @return empty if the request is to be sent unchanged: there is no transaction, the host is excluded, or an outer
     *     adapter has already opened the call
     * @throws BranchRefusedException if the transaction has ended or timed out; the call must not be made
     */
    public Optional<OutgoingCall> open(URI address, @Nullable String present) {
        return open(BranchScope.current().orElse(null), address, present);
    }

    /** Like {@link #open(URI, String)}, for a scope that is not bound to the current thread. */
    public Optional<OutgoingCall> open(@Nullable BranchScope scope, URI address, @Nullable String present) {
        if (scope == null) {
            return BranchScope.strayedFrom().flatMap(origin -> openOnStrayThread(origin, address));
        }
        if (isOpen(scope, present)) {
            return Optional.empty();
        }
        Target target = Target.of(address);
        HostRules.Mode mode = hosts.classify(target);
        if (scope.isReadOnly()) {
            scope.markRead();
        } else if (mode == HostRules.Mode.LISTED) {
            return Optional.of(enlist(scope, address));
        }
        return withoutBranch(scope, target, mode);
    }

    /** A thread without the transaction context cannot enlist a call, but may make those that need no branch. */
    private Optional<OutgoingCall> openOnStrayThread(BranchScope origin, URI address) {
        Target target = Target.of(address);
        HostRules.Mode mode = hosts.classify(target);
        if (mode == HostRules.Mode.LISTED && !origin.isReadOnly()) {
            Guards.WRITES.rejectStrayThread();
            // The transaction has ended in the meantime.
            return Optional.empty();
        }
        return withoutBranch(origin, target, mode);
    }

    private Optional<OutgoingCall> withoutBranch(BranchScope scope, Target target, HostRules.Mode mode) {
        if (mode == HostRules.Mode.EXCLUDED) {
            return Optional.empty();
        }
        if (mode == HostRules.Mode.UNLISTED) {
            warnOnce(target);
        }
        return Optional.of(new ReadOnlyCall(scope, target));
    }

    /** Whether the address is in neither list. */
    boolean isUnlisted(URI address) {
        return hosts.classify(Target.of(address)) == HostRules.Mode.UNLISTED;
    }

    private OutgoingCall enlist(BranchScope scope, URI address) {
        if (scope.timeLeft().isZero()) {
            throw new BranchRefusedException(
                    scope.transaction(), "it has timed out, so " + Target.of(address) + " is not called", null);
        }
        BranchId branch;
        try {
            branch = scope.branches().openCall();
        } catch (IllegalStateException e) {
            throw new BranchRefusedException(
                    scope.transaction(),
                    Target.of(address) + " is not called: " + e.getMessage()
                            + (scope.branches().isSealed()
                                    ? ". Wait for work on other threads before the method that began the transaction returns"
                                    : ""),
                    e);
        }
        return new EnlistedCall(this, scope, branch, address);
    }

    /**
     * Returns whether the header belongs to a call that this scope has opened. A header that was copied from the
     * incoming request does not, and its votes would be lost.
     */
    private static boolean isOpen(BranchScope scope, @Nullable String present) {
        if (present == null) {
            return false;
        }
        try {
            TransactionHeader header = TransactionHeader.parse(present);
            return header.transaction().equals(scope.transaction())
                    && scope.branches().isOpenCall(header.branch());
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /**
     * Returns the participant that previously responded at this address, so that an abort can name the participant of a
     * lost call.
     */
    @Nullable
    ParticipantName seenAt(URI address) {
        return seen.get(String.valueOf(address.getAuthority())).orElse(null);
    }

    boolean acceptsStubs() {
        return acceptsStubs;
    }

    void remember(URI address, ParticipantName participant) {
        seen.put(String.valueOf(address.getAuthority()), participant);
    }

    private void warnOnce(Target target) {
        if (warned.putIfNew(target.host(), true)) {
            LOG.warn(
                    "A host that is called during global transactions is in neither concordat.propagation.hosts nor"
                            + " concordat.propagation.excluded-hosts. A service with a current starter rejects writes"
                            + " in these calls; the writes of any other service are not atomic, host={}",
                    target.host().isEmpty() ? target : target.host());
        }
    }
}
