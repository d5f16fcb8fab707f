package dev.concordat.participant.internal.lock;

import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.TransientDataAccessException;

/** Offers timed locks as ShedLock's {@code LockProvider}. Thread-safe. */
public final class ShedLockProvider implements ExtensibleLockProvider {

    private static final Logger LOG = LoggerFactory.getLogger(ShedLockProvider.class);

    private final CoordinatorTimedLocks locks;

    /** Creates a provider whose locks last {@code lockAtMostFor}. */
    public ShedLockProvider(CoordinatorTimedLocks locks) {
        this.locks = locks;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        return locks.tryAcquire(configuration.getName(), configuration.getLockAtMostFor())
                .map(lock -> new Held(configuration, lock, locks.bind(lock)));
    }

    private static final class Held extends AbstractSimpleLock {

        private final TimedLock lock;
        private final Runnable unbind;

        Held(LockConfiguration configuration, TimedLock lock, Runnable unbind) {
            super(configuration);
            this.lock = lock;
            this.unbind = unbind;
        }

        @Override
        protected void doUnlock() {
            unbind.run();
            long keep = Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil())
                    .toMillis();
            if (keep <= 0) {
                lock.close();
                return;
            }
            try {
                boolean unused = lock.renew(Duration.ofMillis(keep));
            } catch (TransientDataAccessException e) {
                LOG.warn("Could not shorten a lock, which ends after lockAtMostFor, lock={}", lock.name(), e);
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            if (lock.renew(extended.getLockAtMostFor())) {
                return Optional.of(new Held(extended, lock, unbind));
            }
            unbind.run();
            return Optional.empty();
        }
    }
}
