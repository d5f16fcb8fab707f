package dev.concordat.verification.tickets.sales;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.verification.tickets.Tenants;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.stereotype.Service;

/** Credits loyalty points. Each kind of lock guards its own account. */
@Service
public class Loyalty {

    public static final List<String> ACCOUNTS = List.of("transaction-lock", "locked-try", "lock-registry");

    private final Accounts accounts;
    private final LockRegistry<?> registry;
    private final String service;

    Loyalty(Accounts accounts, LockRegistry<?> registry, @Value("${spring.application.name}") String service) {
        this.accounts = accounts;
        this.registry = registry;
        this.service = service;
    }

    public void creditUnderTransactionLock(String reference) {
        GlobalTransactionContext.lock(lockName("transaction-lock"));
        accounts.credit("transaction-lock", reference);
    }

    public void tryUnderTransactionLock(String reference) {
        GlobalTransactionContext.lock(lockName("locked-try"));
        accounts.tryCredit("locked-try", reference);
    }

    public void creditUnderRegistryLock(String reference) {
        Lock lock = registry.obtain(lockName("lock-registry"));
        if (!tryLock(lock)) {
            throw new CannotAcquireLockException("the account is busy");
        }
        try {
            accounts.credit("lock-registry", reference);
        } finally {
            lock.unlock();
        }
    }

    private static boolean tryLock(Lock lock) {
        try {
            return lock.tryLock(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private String lockName(String account) {
        return String.join(":", service, Tenants.current(), account);
    }
}
