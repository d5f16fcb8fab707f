package dev.concordat.participant.internal.adapter.shedlock;

import dev.concordat.participant.internal.feature.lock.AcquiredLock;
import dev.concordat.participant.internal.feature.lock.CoordinatorTimedLocks;
import dev.concordat.participant.internal.feature.lock.LockFailures;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.InvalidDataAccessApiUsageException;

/** Offers timed locks as ShedLock's {@code LockProvider}. Thread-safe. */
public final class ShedLockProvider implements ExtensibleLockProvider {

    private static final Logger LOG = LoggerFactory.getLogger(ShedLockProvider.class);

    private final CoordinatorTimedLocks locks;
    private final String prefix;
    private final WarnOnce warned = new WarnOnce();

    /** Creates a provider whose locks last {@code lockAtMostFor}, and whose lock names are the prefix and the job's name. */
    public ShedLockProvider(CoordinatorTimedLocks locks, String prefix) {
        this.locks = locks;
        this.prefix = prefix;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        LockName name = new LockName(prefix + configuration.getName());
        Optional<AcquiredLock> acquired = withTtl(configuration, ttl -> locks.acquire(name, ttl));
        if (acquired.isEmpty() && prefix.isEmpty()) {
            warnOfAnotherService(name);
        }
        return acquired.map(lock -> new Held(configuration, lock, locks.bind(configuration.getName(), lock)));
    }

    private void warnOfAnotherService(LockName name) {
        if (warned.hasWarned(name)) {
            return;
        }

        locks.foreignHolder(name)
                .filter(holder -> warned.tryAcquire(name))
                .ifPresent(holder -> LOG.warn(
                        "Skipping a scheduled job, because another service holds its lock. If these are different jobs,"
                                + " rename one or set concordat.locks.scheduler-scope=service, lock={}, holder={}",
                        name,
                        holder));
    }

    private static <T> T withTtl(LockConfiguration configuration, Function<Duration, T> request) {
        try {
            return request.apply(Duration.ofMillis(
                    Math.max(1, configuration.getLockAtMostFor().toMillis())));
        } catch (LockFailures.InvalidRequest e) {
            throw new InvalidDataAccessApiUsageException(
                    "The coordinators reject lockAtMostFor = " + configuration.getLockAtMostFor()
                            + " of the job " + configuration.getName()
                            + ". Shorten it, or raise their concordat.max-lock-ttl. " + e.getMessage(),
                    e);
        }
    }

    private static final class Held extends AbstractSimpleLock {

        private final AcquiredLock lock;
        private final Runnable unbind;

        Held(LockConfiguration configuration, AcquiredLock lock, Runnable unbind) {
            super(configuration);
            this.lock = lock;
            this.unbind = unbind;
        }

        @Override
        protected void doUnlock() {
            unbind.run();
            lock.releaseAfter(Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil()));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            if (withTtl(extended, lock::renew)) {
                return Optional.of(new Held(extended, lock, unbind));
            }
            unbind.run();
            lock.close();
            return Optional.empty();
        }
    }
}
