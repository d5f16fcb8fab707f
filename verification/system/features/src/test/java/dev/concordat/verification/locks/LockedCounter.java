package dev.concordat.verification.locks;

import static org.awaitility.Awaitility.await;

import dev.concordat.participant.lock.DistributedLocks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reads and writes a balance under a timed lock, which loses an update if the lock ends before the write is committed. */
@RestController
class LockedCounter {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    enum Adapter {
        REGISTRY,
        SHEDLOCK,
        DIRECT
    }

    private final ApplicationContext beans;

    LockedCounter(ApplicationContext beans) {
        this.beans = beans;
    }

    @PostMapping("/increment/{adapter}/{id}")
    void increment(@PathVariable Adapter adapter, @PathVariable int id) {
        Ledger ledger = beans.getBean(Ledger.class);
        Runnable unlock = await().atMost(MINUTE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> tryLock(adapter, "counter:" + id), Optional::isPresent)
                .orElseThrow();
        try {
            ledger.locally(() -> beans.getBean(JdbcTemplate.class)
                    .update("update account set balance = ? where id = ?", ledger.balance(id) + 1, id));
        } finally {
            unlock.run();
        }
    }

    private Optional<Runnable> tryLock(Adapter adapter, String name) {
        return switch (adapter) {
            case REGISTRY ->
                Optional.<Lock>of(beans.getBean(LockRegistry.class).obtain(name))
                        .filter(Lock::tryLock)
                        .map(lock -> lock::unlock);
            case SHEDLOCK ->
                beans.getBean(LockProvider.class)
                        .lock(new LockConfiguration(Instant.now(), name, MINUTE, Duration.ZERO))
                        .map(lock -> lock::unlock);
            case DIRECT ->
                beans.getBean(DistributedLocks.class).tryAcquire(name, MINUTE).map(lock -> lock::close);
        };
    }
}
