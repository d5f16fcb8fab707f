package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.creator.DataSourceProperty;
import com.baomidou.dynamic.datasource.creator.DatasourceInitProperties;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * Intercepts the library's {@code DataSourceInitEvent}, to start the recovery of a new pool before its {@code init} scripts.
 * They run before the router has the source, and could wait forever for a branch that only this service can finish.
 */
final class InitScriptInterceptor implements MethodInterceptor {

    private final BiConsumer<String, DataSource> recover;

    @SuppressWarnings("ThreadLocalUsage") // It pairs two calls to one bean.
    private final ThreadLocal<@Nullable String> poolWithScripts = new ThreadLocal<>();

    /** {@code recover} receives the pool's name, which by default is the key of its source. */
    InitScriptInterceptor(BiConsumer<String, DataSource> recover) {
        this.recover = recover;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object result = call.proceed();

        String method = call.getMethod().getName();
        if (method.equals("beforeCreate") && call.getArguments()[0] instanceof DataSourceProperty source) {
            poolWithScripts.set(hasScripts(source.getInit()) ? String.valueOf(source.getPoolName()) : null);
        } else if (method.equals("afterCreate") && call.getArguments()[0] instanceof DataSource pool) {
            String name = poolWithScripts.get();
            poolWithScripts.remove();
            if (name != null) {
                recover.accept(name, pool);
            }
        }
        return result;
    }

    private static boolean hasScripts(DatasourceInitProperties init) {
        return StringUtils.hasText(init.getSchema()) || StringUtils.hasText(init.getData());
    }
}
