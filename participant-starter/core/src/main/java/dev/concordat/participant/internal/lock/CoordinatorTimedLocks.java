package dev.concordat.participant.internal.lock;

import dev.concordat.participant.internal.client.LockClient;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.CannotAcquireLockException;

/** Acquires timed locks at the coordinators. Thread-safe. */
public final class CoordinatorTimedLocks implements DistributedLocks {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTimedLocks.class);

    private final Supplier<LockClient> client;
    private final String application;
    private final Map<Acquirer, TimedLock> bound = new ConcurrentHashMap<>();

    private record Acquirer(String name, Thread thread) {}

    /** Creates the locks of a service; {@code application} begins the holder names that operators see. */
    public CoordinatorTimedLocks(Supplier<LockClient> client, String application) {
        this.client = client;
        this.application = application;
    }

    @Override
    public Optional<TimedLock> tryAcquire(String name, Duration ttl) {
        try {
            return tryAcquire(name, ttl, Duration.ZERO);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CannotAcquireLockException("Interrupted while requesting the lock " + name, e);
        }
    }

    @Override
    public Optional<TimedLock> tryAcquire(String name, Duration ttl, Duration maxWait) throws InterruptedException {
        LockName lock = new LockName(name);
        String holder = newHolder();
        return granted(lock, holder, client.get().acquire(lock, holder, ttl, maxWait));
    }

    /** A repeated request has the same holder and so gets the same grant. No other request may have it. */
    private String newHolder() {
        return application + ":" + UUID.randomUUID();
    }

    private Optional<TimedLock> granted(LockName lock, String holder, LockClient.Reply reply) {
        if (reply.isOk()) {
            return Optional.of(new Grant(lock, holder, reply.token()));
        }
        if (reply.problem().equals("lock-held")) {
            return Optional.empty();
        }
        throw LockFailures.of(lock, reply);
    }

    @Override
    public Optional<TimedLock> current(String name) {
        return Optional.ofNullable(bound.get(new Acquirer(name, Thread.currentThread())));
    }

    /** Makes the lock {@linkplain #current current} for this thread, until the result is run on any thread. */
    Runnable bind(TimedLock lock) {
        Acquirer acquirer = new Acquirer(lock.name(), Thread.currentThread());
        bound.put(acquirer, lock);
        return () -> bound.remove(acquirer, lock);
    }

    private final class Grant implements TimedLock {

        private final LockName lock;
        private final String holder;
        private final long token;

        Grant(LockName lock, String holder, long token) {
            this.lock = lock;
            this.holder = holder;
            this.token = token;
        }

        @Override
        public String name() {
            return lock.value();
        }

        @Override
        public long token() {
            return token;
        }

        @Override
        public boolean renew(Duration ttl) {
            LockClient.Reply reply = client.get().renew(lock, holder, ttl, token);
            if (!reply.isOk() && !hasEnded(reply)) {
                throw LockFailures.of(lock, reply);
            }
            return reply.isOk();
        }

        @Override
        public void close() {
            LockClient.Reply reply = client.get().release(lock, token);
            if (!reply.isOk() && !hasEnded(reply)) {
                LOG.warn(
                        "Could not release a lock, which ends when its time is over, lock={}, problem={}",
                        lock,
                        reply.detail());
            }
        }

        private static boolean hasEnded(LockClient.Reply reply) {
            return reply.problem().equals("lock-held") || reply.problem().equals("lock-lost");
        }
    }
}
