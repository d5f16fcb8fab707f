package dev.concordat.participant.internal.feature.lock;

import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Requests timed locks at one cluster, regardless of global transactions. Thread-safe. */
final class Grants {

    private final Supplier<LockClient> client;
    private final String application;
    private final Consumer<AbandonedRequests.Request> onInterrupt;

    Grants(Supplier<LockClient> client, String application, Consumer<AbandonedRequests.Request> onInterrupt) {
        this.client = client;
        this.application = application;
        this.onInterrupt = onInterrupt;
    }

    Optional<Grant> acquire(LockName name, Duration ttl, Duration maxWait) throws InterruptedException {
        // A repeated request has the same holder and so gets the same grant. No other request may have it.
        String holder = application + ":" + UUID.randomUUID();
        LockClient.Reply reply;
        try {
            reply = client.get().acquire(name, holder, ttl, maxWait);
        } catch (InterruptedException e) {
            onInterrupt.accept(new AbandonedRequests.Request(client.get(), name, holder));
            throw e;
        }
        if (reply.isOk()) {
            return Optional.of(new Grant(client.get(), name, holder, reply.token()));
        }
        if (reply.problem().equals("lock-held")) {
            return Optional.empty();
        }
        throw LockFailures.of(name, reply);
    }

    /** Whether the lock has a holder. Unlike a read, a rejected renewal shows this for the locks of all principals. */
    boolean isHeld(LockName name) {
        LockClient.Reply reply = client.get().renew(name, application + ":probe", Duration.ofMillis(1), 1);
        return switch (reply.problem()) {
            case "lock-held" -> true;
            case "lock-lost" -> false;
            default -> throw LockFailures.of(name, reply);
        };
    }

    /** Describes the holder of a lock, if it is known not to be this service. */
    Optional<String> foreignHolder(LockName name) {
        LockClient.Reply reply = client.get().find(name);
        return reply.problem().equals("forbidden")
                ? Optional.of("another principal")
                : Optional.of(reply.holder())
                        .filter(holder -> !holder.isEmpty() && !holder.startsWith(application + ":"));
    }
}
