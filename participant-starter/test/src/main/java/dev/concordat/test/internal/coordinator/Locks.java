package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.BeginRequest;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.LockView;
import dev.concordat.protocol.TimedLockRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionLocksRequest;
import dev.concordat.protocol.TransactionLocksView;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.CompletionLock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Transaction locks and timed locks. Waiters are not queued, and a deadlock ends when a wait does. Thread-safe. */
final class Locks {

    private final Transactions transactions;
    private final Map<String, LockView> locks = new HashMap<>();

    /** Derived from the time, like a real coordinator's, because a database keeps the tokens of earlier coordinators. */
    private long tokens = System.currentTimeMillis() << 11;

    Locks(Transactions transactions) {
        this.transactions = transactions;
    }

    void addTo(Router router) {
        router.add("PUT", "/v1/transactions/*/locks", this::acquireForTransaction);
        addLockRoutes(router, "/v1/locks/*", request -> request.variable(1));
        addLockRoutes(router, "/v1/lock", request -> Problem.required(request.parameter("name"), "name"));
    }

    private void addLockRoutes(Router router, String path, Function<Router.Request, String> nameOf) {
        router.add("PUT", path, request -> acquireTimed(new LockName(nameOf.apply(request)).value(), request));
        router.add(
                "GET",
                path,
                request -> held(nameOf.apply(request))
                        .orElseThrow(() -> new Problem(404, "lock-not-held", "The lock is free.")));
        router.add("DELETE", path, request -> {
            release(nameOf.apply(request), Long.parseLong(Problem.required(request.parameter("token"), "token")));
            return new Response(204, null);
        });
    }

    private TransactionLocksView acquireForTransaction(Router.Request http) {
        TransactionId id = TransactionId.parse(http.variable(1));
        TransactionLocksRequest request = http.body(TransactionLocksRequest.class);
        List<String> names = Problem.required(request.names(), "names").stream()
                .map(name -> new LockName(name).value())
                .toList();
        transactions.begin(id, new BeginRequest(request.name(), request.timeout()));
        transactions.addOrigin(id, http.origin());
        if (!Wait.until(Objects.requireNonNullElse(request.maxWait(), Duration.ZERO), () -> tryAcquire(id, names))) {
            throw Problem.conflict("lock-held", "Another holder has one of the locks " + names + ".");
        }
        return new TransactionLocksView(
                id.value(),
                Objects.requireNonNullElseGet(transactions.get(id).view().deadline(), Instant::now),
                names.stream().flatMap(name -> held(name).stream()).toList());
    }

    private synchronized boolean tryAcquire(TransactionId id, List<String> names) {
        TransactionView view = Problem.requireNotAborted(transactions.get(id).view());
        if (view.decision() != null) {
            throw Problem.conflict("transaction-committed", "The transaction is committed.");
        }
        if (names.stream()
                .flatMap(name -> held(name).stream())
                .anyMatch(lock -> !id.value().equals(lock.transaction()))) {
            return false;
        }
        names.forEach(name -> locks.computeIfAbsent(
                name, key -> new LockView(name, null, id.value(), null, ++tokens, Instant.now(), null, null)));
        return true;
    }

    private LockView acquireTimed(String name, Router.Request http) {
        TimedLockRequest request = http.body(TimedLockRequest.class);
        AtomicReference<@Nullable LockView> acquired = new AtomicReference<>();
        Wait.until(Objects.requireNonNullElse(request.maxWait(), Duration.ZERO), () -> {
            acquired.set(tryAcquire(name, request));
            return acquired.get() != null;
        });
        LockView lock = acquired.get();
        if (lock == null) {
            throw Problem.conflict("lock-held", "Another holder has the lock '" + name + "'.");
        }
        return lock;
    }

    private synchronized @Nullable LockView tryAcquire(String name, TimedLockRequest request) {
        String holder = Problem.required(request.holder(), "holder");
        Instant expiry = Instant.now().plus(Problem.required(request.ttl(), "ttl"));
        LockView existing = held(name).orElse(null);
        if (existing == null && request.token() != null) {
            throw Problem.conflict("lock-lost", "The lock '" + name + "' has ended.");
        }
        if (existing != null
                && !(holder.equals(existing.holder())
                        && (request.token() == null || request.token().equals(existing.token())))) {
            return null;
        }
        LockView lock = existing == null
                ? new LockView(name, holder, null, null, ++tokens, Instant.now(), expiry, null)
                : new LockView(name, holder, null, null, existing.token(), existing.acquiredAt(), expiry, null);
        locks.put(name, lock);
        return lock;
    }

    private synchronized void release(String name, long token) {
        LockView lock = held(name).orElse(null);
        if (lock != null && (lock.holder() == null || !Objects.equals(lock.token(), token))) {
            throw Problem.conflict("lock-held", "Another holder has the lock '" + name + "'.");
        }
        locks.remove(name);
    }

    synchronized boolean isHolder(TransactionId id) {
        return locks.values().stream().anyMatch(lock -> id.value().equals(lock.transaction()));
    }

    /** Removes the locks that have ended, and returns the highest token so far. */
    synchronized long sweep() {
        locks.values().removeIf(this::hasEnded);
        return tokens;
    }

    synchronized void releaseCompletionLock(TransactionId saga) {
        locks.values()
                .removeIf(lock -> lock.name().startsWith(CompletionLock.PREFIX)
                        && saga.value().equals(lock.transaction()));
    }

    private synchronized Optional<LockView> held(String name) {
        return Optional.ofNullable(locks.computeIfPresent(name, (key, lock) -> hasEnded(lock) ? null : lock));
    }

    private boolean hasEnded(LockView lock) {
        if (lock.transaction() == null) {
            return Instant.now().isAfter(Objects.requireNonNull(lock.expiresAt()));
        }
        Transaction holder = transactions.get(TransactionId.parse(lock.transaction()));
        String status = holder.view().status();
        return status.equals("committed")
                || status.equals("aborted")
                || holder.isUndone(Objects.requireNonNull(lock.token()));
    }
}
