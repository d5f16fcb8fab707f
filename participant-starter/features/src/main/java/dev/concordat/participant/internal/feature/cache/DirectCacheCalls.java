package dev.concordat.participant.internal.feature.cache;

import dev.concordat.participant.internal.support.OptOut;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import dev.concordat.participant.internal.transaction.context.ScopeCallbacks;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.cache.Cache;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Applies the rules of a global transaction to a cache that the application calls itself. Evictions are repeated after the outcome,
 * and a value that may be undecided is evicted unless the transaction commits. Thread-safe.
 */
record DirectCacheCalls(Cache target, PendingEvictions pending) implements MethodInterceptor {

    private static final Set<String> READS = Set.of("get", "retrieve");
    private static final Set<String> PUTS = Set.of("put", "putIfAbsent");
    private static final Set<String> EVICTIONS = Set.of("evict", "evictIfPresent", "clear", "invalidate");

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        pending.sweep();
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null && pending.isEmpty()) {
            return call.proceed();
        }
        String name = call.getMethod().getName();
        Method method = ClassUtils.getMethodIfAvailable(
                Cache.class, name, call.getMethod().getParameterTypes());
        @Nullable Object[] arguments = call.getArguments();
        Object key = arguments.length == 0 ? null : arguments[0];
        if (method == null || (key == null && arguments.length > 0)) {
            return call.proceed();
        }
        Cache guarded = new GuardedCache(target, scope, false, pending);
        if (READS.contains(name)) {
            return AopUtils.invokeJoinpointUsingReflection(guarded, method, arguments);
        }
        if (scope == null || scope.isReadOnly() || isIndependent()) {
            return call.proceed();
        }
        if (PUTS.contains(name) && mayBeUndecided(scope)) {
            return put(scope, call, Objects.requireNonNull(key));
        }
        if (EVICTIONS.contains(name)) {
            if (scope.rules().evictsCachesAfterOutcome()) {
                return AopUtils.invokeJoinpointUsingReflection(guarded, method, arguments);
            }
            repeatInSaga(scope, key);
        }
        return call.proceed();
    }

    private static boolean isIndependent() {
        return LocalTransactions.innermost()
                .filter(LocalTransaction::isIndependent)
                .isPresent();
    }

    private static boolean isInWritableTransaction() {
        return ScopeCallbacks.isInLocalTransaction()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** In a writable local transaction, the write may follow the put, as with JPA's flush. */
    private static boolean mayBeUndecided(BranchScope scope) {
        return isInWritableTransaction()
                || GuardedCache.maySeeUndecidedWrites(scope)
                || scope.branches().workCount() > 0;
    }

    /**
     * Stores immediately, as without a global transaction. Evicting instead, as for {@code @CachePut}, would keep an entry empty
     * that overlapping transactions fill after a miss.
     */
    private @Nullable Object put(BranchScope scope, MethodInvocation call, Object key) throws Throwable {
        AtomicBoolean stored = new AtomicBoolean(true);
        Consumer<Boolean> afterOutcome = committed -> {
            if (!committed && stored.get()) {
                target.evictIfPresent(key);
            }
        };
        if (scope.rules().evictsCachesAfterOutcome()) {
            scope.extension(ScopeCallbacks.class)
                    .orElseThrow()
                    .addEviction(() ->
                            afterOutcome.accept(scope.completion().decision().orElse(false)));
        } else if (isInWritableTransaction()) {
            afterSaga(afterOutcome);
        }
        // putIfAbsent returns the value that it has left in place.
        Object existing = call.proceed();
        stored.set(existing == null);
        return existing;
    }

    private void repeatInSaga(BranchScope scope, @Nullable Object key) {
        if (isInWritableTransaction()) {
            afterSaga(committed -> {
                if (key == null) {
                    target.invalidate();
                } else {
                    target.evictIfPresent(key);
                }
            });
        } else if (!scope.branches().local().prepared().stream().allMatch(StepIds::isStep)) {
            throw new IllegalTransactionStateException("Rejected the eviction from cache '" + target.getName()
                    + "', because the saga's writes are not visible yet, so a reader could store the old value again. Evict"
                    + " inside the @Transactional method that writes, or call it from " + OptOut.METHOD);
        }
    }

    /** Only the synchronizations of a local transaction receive the outcome of a saga. */
    private static void afterSaga(Consumer<Boolean> work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                work.accept(status == STATUS_COMMITTED);
            }
        });
    }
}
