package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.creator.DefaultDataSourceCreator;
import com.baomidou.dynamic.datasource.event.DataSourceInitEvent;
import dev.concordat.participant.internal.jdbc.datasource.EnlistingPostProcessor;
import dev.concordat.participant.internal.jdbc.datasource.RoutedSources;
import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import java.lang.reflect.Modifier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/** Enlists the sources of each {@link DynamicRoutingDataSource} bean, before other post-processors wrap that bean. */
public final class DynamicDataSourcePostProcessor implements BeanPostProcessor, Ordered {

    private static final boolean HAS_SEATA = Stream.of("io.seata", "org.apache.seata")
            .anyMatch(root -> ClassUtils.isPresent(
                    root + ".rm.datasource.DataSourceProxy", DynamicRoutingDataSource.class.getClassLoader()));

    private final Supplier<RoutedSources> routed;

    /** The router that was initialized last, and so is taken to own the pools that the library creates. */
    private volatile @Nullable String currentRouter;

    public DynamicDataSourcePostProcessor(Supplier<RoutedSources> routed) {
        this.routed = routed;
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    /** Ignores {@code spring.datasource.dynamic.seata=true} once Seata has been removed, when it would fail the startup. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof DynamicRoutingDataSource router) {
            currentRouter = EnlistingPostProcessor.publicName(name);
            if (!HAS_SEATA) {
                router.setSeata(false);
            }
        } else if (!HAS_SEATA && bean instanceof DefaultDataSourceCreator creator) {
            creator.setSeata(false);
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof DataSourceInitEvent) {
            InitScriptInterceptor scripts = new InitScriptInterceptor(this::recoverEarly);
            return Modifier.isFinal(bean.getClass().getModifiers())
                    ? TransparentProxy.ofInterfaces(bean, scripts, UndeclaredExceptions::record)
                    : TransparentProxy.ofClass(bean, scripts, UndeclaredExceptions::record);
        }
        if (!(bean instanceof DynamicRoutingDataSource router) || bean instanceof ScopedObject) {
            return bean;
        }
        String name = EnlistingPostProcessor.publicName(beanName);
        RoutedSources sources = routed.get();
        if (sources.isExcluded(name)) {
            return bean;
        }

        RouterSources enlisted = new RouterSources(name, router, sources);
        enlisted.enlistInitial();
        RouterInterceptor interceptor = new RouterInterceptor(name, enlisted);
        return TransparentProxy.keepsClassOf(router)
                ? TransparentProxy.ofClass(router, interceptor, UndeclaredExceptions::record)
                : TransparentProxy.ofInterfaces(router, interceptor, UndeclaredExceptions::record);
    }

    private void recoverEarly(String key, DataSource pool) {
        String router = currentRouter;
        if (router != null) {
            routed.get().recoverEarly(router, key, pool);
        }
    }
}
