package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.LeaseReply;
import dev.concordat.participant.internal.coordinator.client.LeaseReply.Kind;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this instance with the coordinators and renews its lease. A problem is logged when it appears, not at each
 * renewal. Thread-safe.
 */
public final class Lease {

    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

    /**
     * The request timeout per name, and so the time that a branch may have to wait before it begins. Coordinators that
     * have just been restored are slow at first, and a branch that begins before they respond would never be decided.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    static final Duration MIN_RENEWAL_INTERVAL = Duration.ofMillis(100);

    private final CoordinatorClient coordinators;
    private final ClusterContact contact;
    private final String cluster;
    private final ParticipantName participant;
    private final List<String> names;
    private final Terms terms;
    private final LongSupplier nanoClock;
    private final ReentrantLock renewalLock = new ReentrantLock();

    private boolean closed;
    private boolean registered;
    private boolean attempted;
    private long lastAttemptAt;
    private volatile Status status = new Status(Kind.UNREACHABLE, null);

    /** Supplies this instance's registration request, which changes while the application starts. */
    public interface Terms {

        /** Returns the request; null if there is nothing to register. */
        @Nullable
        LeaseRequest request();
    }

    /**
     * The result of the last renewal.
     *
     * @param problem null if the instance is registered, or has not tried yet
     */
    public record Status(Kind kind, @Nullable String problem) {

        /** Whether the coordinators deliver to this instance. */
        public boolean isRegistered() {
            return kind == Kind.REGISTERED;
        }
    }

    /**
     * Creates the lease of one instance, under one name or more.
     *
     * @param contact receives the result of each renewal
     * @param cluster the cluster whose decisions this participant accepts
     * @param nanoClock a monotonic clock
     */
    public Lease(
            CoordinatorClient coordinators,
            ClusterContact contact,
            String cluster,
            ParticipantName participant,
            List<String> names,
            Terms terms,
            LongSupplier nanoClock) {
        this.coordinators = coordinators;
        this.contact = contact;
        this.cluster = cluster;
        this.participant = participant;
        this.names = List.copyOf(names);
        this.terms = terms;
        this.nanoClock = nanoClock;
        this.lastAttemptAt = nanoClock.getAsLong();
    }

    public Status status() {
        return status;
    }

    /** Registers the instance, or renews its lease. */
    public void renew() {
        renewalLock.lock();
        try {
            if (!closed) {
                register();
            }
        } finally {
            renewalLock.unlock();
        }
    }

    /** Renews now, unless that was just done, or a renewal in progress takes longer than a branch may wait. */
    public void renewIfStale() {
        try {
            if (!renewalLock.tryLock(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        try {
            if (!closed && (!attempted || nanoClock.getAsLong() - lastAttemptAt > MIN_RENEWAL_INTERVAL.toNanos())) {
                register();
            }
        } finally {
            renewalLock.unlock();
        }
    }

    private void register() {
        LeaseRequest request = terms.request();
        if (request == null) {
            contact.onRegistered(Duration.ZERO);
            return;
        }
        LeaseReply reply = send(request);
        attempted = true;
        lastAttemptAt = nanoClock.getAsLong();
        if (reply.expiresAt() != null && request.ttl() != null) {
            contact.onClusterTime(reply.expiresAt().minus(request.ttl()));
        }
        if (reply.problem() == null) {
            contact.onRegistered(reply.closedFor());
        } else if (reply.kind() == Kind.CONFLICT) {
            contact.onRejected(reply.problem());
            // Under its earlier lease, the instance would go on receiving orders for branches that it cannot find.
            deregister();
        } else if (reply.kind() == Kind.DENIED) {
            contact.onRejected("the coordinators do not accept this instance, so it could not finish a branch: "
                    + reply.problem());
        } else if (reply.undelivered()) {
            contact.onUndelivered(reply.problem());
        } else {
            contact.onUnreachable();
        }
        update(new Status(reply.kind(), reply.problem()), request.url());
    }

    /** Returns the first failure, or else the reply for the last name. */
    private LeaseReply send(LeaseRequest request) {
        LeaseReply reply = coordinators.leases().renew(cluster, participant, names.get(0), request, REQUEST_TIMEOUT);
        for (int i = 1; i < names.size() && reply.problem() == null; i++) {
            reply = coordinators.leases().renew(cluster, participant, names.get(i), request, REQUEST_TIMEOUT);
        }
        return reply;
    }

    private void deregister() {
        if (registered) {
            registered = false;
            Duration timeout = status.isRegistered() ? REQUEST_TIMEOUT : MIN_RENEWAL_INTERVAL.multipliedBy(3);
            names.forEach(name -> coordinators.leases().deregister(participant, name, timeout));
        }
    }

    private void update(Status current, @Nullable String url) {
        // A rejected renewal means that the coordinators do not accept this instance; an outage leaves its lease in
        // place.
        registered = current.isRegistered() || (registered && current.kind() == Kind.UNREACHABLE);
        Status previous = status;
        status = current;
        if (current.isRegistered() && !previous.isRegistered()) {
            LOG.info(
                    "Registered with the coordinators, participant={}, instance={}, url={}, cluster={}",
                    participant,
                    names.get(0),
                    url == null ? "none" : url,
                    cluster);
        } else if (current.problem() != null && (previous.problem() == null || current.kind() != previous.kind())) {
            LOG.warn(
                    "Could not register with the coordinators, retrying, participant={}, cluster={}, problem={}",
                    participant,
                    cluster,
                    current.problem());
        }
    }

    /** Deregisters, if the instance is registered, and ends the renewals. */
    public void close() {
        renewalLock.lock();
        try {
            deregister();
            closed = true;
        } finally {
            renewalLock.unlock();
        }
    }
}
