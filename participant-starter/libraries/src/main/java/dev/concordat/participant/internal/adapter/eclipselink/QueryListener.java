package dev.concordat.participant.internal.adapter.eclipselink;

import static dev.concordat.participant.internal.adapter.eclipselink.EclipseLinkCacheGuard.property;

import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A session listener that reports each query that writes an entity in a local transaction, before it runs. */
final class QueryListener implements InvocationHandler {

    private final Object session;
    private final BiConsumer<BeanWrapper, Object> action;

    private QueryListener(Object session, BiConsumer<BeanWrapper, Object> action) {
        this.session = session;
        this.action = action;
    }

    /** The action receives the query and the entity's descriptor. The units of work that this session creates afterwards inherit it. */
    static void register(Object session, BiConsumer<BeanWrapper, Object> action) {
        ClassLoader loader = session.getClass().getClassLoader();
        Class<?> type = ClassUtils.resolveClassName("org.eclipse.persistence.sessions.SessionEventListener", loader);
        Object events = property(session, "eventManager");
        ReflectionUtils.invokeMethod(
                ClassUtils.getMethod(events.getClass(), "addListener", type),
                events,
                Proxy.newProxyInstance(loader, new Class<?>[] {type}, new QueryListener(session, action)));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equals on the proxy would recurse.
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        if (method.getDeclaringClass() == Object.class) {
            return method.getName().equals("equals")
                    ? proxy == arguments[0]
                    : ReflectionUtils.invokeMethod(method, this, arguments);
        }
        if (method.getName().equals("preExecuteQuery")
                && LocalTransactions.innermost().isPresent()) {
            report(new BeanWrapperImpl(property(arguments[0], "query")));
        }
        return null;
    }

    private void report(BeanWrapper query) {
        if (!Objects.equals(query.getPropertyValue("modifyQuery"), true)) {
            return;
        }
        Object entity = query.getPropertyValue("referenceClass");
        Object descriptor = entity == null ? null : ((Map<?, ?>) property(session, "descriptors")).get(entity);
        if (descriptor != null) {
            action.accept(query, descriptor);
        }
    }
}
