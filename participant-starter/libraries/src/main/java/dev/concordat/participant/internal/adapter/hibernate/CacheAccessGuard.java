package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.support.PendingChanges;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import org.hibernate.cache.spi.access.AccessType;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** Intercepts one of Hibernate's cache interfaces. Methods are matched by name, because signatures differ between versions. */
record CacheAccessGuard(Object target, SessionFactoryImplementor factory, PendingChanges<Object> pending)
        implements InvocationHandler {

    @Override
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        String name = method.getName();
        if (name.equals("equals")) {
            return proxy == arguments[0];
        }
        boolean proceeds = target instanceof CachedDomainDataAccess data
                ? beforeDataAccess(data, name, arguments)
                : beforeQueryAccess(name, arguments);
        if (proceeds) {
            return ReflectionUtils.invokeMethod(method, target, arguments);
        }
        return method.getReturnType() == boolean.class ? false : null;
    }

    /** Returns whether the call proceeds. The methods for one entry take the session and the key first. */
    private boolean beforeDataAccess(CachedDomainDataAccess data, String method, Object[] arguments) {
        return switch (method) {
            case "get" -> !isBypassed(data, arguments[1]);
            case "putFromLoad" -> !isBypassed(data, arguments[1]) && !maySeeUndecidedWrites();
            case "insert", "afterInsert" -> !maySeeUndecidedWrites();
            case "update" -> {
                boolean withheld = data.getAccessType() == AccessType.TRANSACTIONAL && maySeeUndecidedWrites();
                if (withheld) {
                    data.remove((SharedSessionContractImplementor) arguments[0], arguments[1]);
                }
                yield !withheld;
            }
            case "afterUpdate" -> {
                boolean withheld = maySeeUndecidedWrites();
                if (withheld) {
                    data.unlockItem((SharedSessionContractImplementor) arguments[0], arguments[1], (SoftLock)
                            arguments[arguments.length - 1]);
                }
                yield !withheld;
            }
            case "lockRegion" -> {
                // Bulk and native updates fire no event.
                if (CacheLocks.isInBranch()) {
                    CacheLocks.ofTransaction(factory).lockRegion(data);
                }
                yield true;
            }
            default -> true;
        };
    }

    private boolean beforeQueryAccess(String method, Object[] arguments) {
        if (method.equals("preInvalidate") && CacheLocks.isInBranch()) {
            CacheLocks.ofTransaction(factory).addQuerySpaces((String[]) arguments[0]);
        }
        return switch (method) {
            case "get" -> SnapshotGuard.currentRead().isEmpty() && !hasPendingTable(arguments[1]);
            case "put" -> SnapshotGuard.currentRead().isEmpty() && !maySeeUndecidedWrites();
            default -> true;
        };
    }

    private boolean isBypassed(CachedDomainDataAccess data, Object key) {
        return SnapshotGuard.currentRead().isPresent() || pending.contains(data.getRegion()) || pending.contains(key);
    }

    /** Hibernate passes a query's tables as a set or an array. */
    private boolean hasPendingTable(Object tables) {
        return (tables instanceof Set<?> set ? set.stream() : Arrays.stream((Object[]) tables))
                .anyMatch(pending::contains);
    }

    /** Such writes may come from plain JDBC, from a trigger or from an earlier call, so Hibernate's events do not show them all. */
    private static boolean maySeeUndecidedWrites() {
        return BranchScope.current()
                .filter(scope -> !scope.enlistments().isEmpty()
                        || (scope.rules().singleTransaction()
                                && TransactionSynchronizationManager.isActualTransactionActive()
                                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()))
                .isPresent();
    }
}
