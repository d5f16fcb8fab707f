package dev.concordat.participant.internal.adapter.eclipselink;

import static dev.concordat.participant.internal.adapter.eclipselink.EclipseLinkCacheGuard.property;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.MissedWork;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A session listener that rejects a branch's write of an entity in the shared cache, which EclipseLink updates at the local commit. */
final class SharedCacheWrites implements InvocationHandler {

    private final Object session;

    private SharedCacheWrites(Object session) {
        this.session = session;
    }

    /** The units of work that this session creates afterwards inherit the listener. */
    static void rejectIn(Object session) {
        ClassLoader loader = session.getClass().getClassLoader();
        Class<?> type = ClassUtils.resolveClassName("org.eclipse.persistence.sessions.SessionEventListener", loader);
        Object events = property(session, "eventManager");
        ReflectionUtils.invokeMethod(
                ClassUtils.getMethod(events.getClass(), "addListener", type),
                events,
                Proxy.newProxyInstance(loader, new Class<?>[] {type}, new SharedCacheWrites(session)));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        if (method.getDeclaringClass() == Object.class) {
            return method.getName().equals("equals")
                    ? proxy == arguments[0]
                    : ReflectionUtils.invokeMethod(method, this, arguments);
        }
        if (method.getName().equals("preExecuteQuery") && BranchScope.current().isPresent()) {
            check(property(arguments[0], "query"));
        }
        return null;
    }

    private void check(Object query) {
        BeanWrapperImpl properties = new BeanWrapperImpl(query);
        if (!Objects.equals(properties.getPropertyValue("modifyQuery"), true)) {
            return;
        }
        Object entity = properties.getPropertyValue("referenceClass");
        Object descriptor = entity == null ? null : ((Map<?, ?>) property(session, "descriptors")).get(entity);
        if (descriptor != null
                && EclipseLinkCacheGuard.isShared(descriptor)
                && LocalTransactions.currentBranch().isPresent()) {
            throw MissedWork.refusal(new IllegalTransactionStateException("The change of "
                    + property(descriptor, "javaClassName")
                    + " is rejected, because EclipseLink would put it into its shared cache before the global"
                    + " transaction is decided, and an abort would not undo that. Annotate the entity with"
                    + " @Cacheable(false), or set the persistence unit's shared-cache-mode to NONE"));
        }
    }
}
