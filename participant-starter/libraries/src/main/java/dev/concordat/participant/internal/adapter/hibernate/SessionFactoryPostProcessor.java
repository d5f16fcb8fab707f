package dev.concordat.participant.internal.adapter.hibernate;

import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.AvailableSettings;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ResourceLoaderAware;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.ResourceLoader;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;

/** Registers the starter's listeners once with each Hibernate session factory that is a bean. */
public final class SessionFactoryPostProcessor
        implements BeanPostProcessor, SmartInitializingSingleton, PriorityOrdered {

    private static final Set<String> SESSION_FACTORY_BEANS = Set.of(
            "org.springframework.orm.jpa.hibernate.LocalSessionFactoryBean",
            "org.springframework.orm.hibernate5.LocalSessionFactoryBean");

    private final Set<SessionFactoryImplementor> registered =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private final List<Runnable> deferred = new ArrayList<>();
    private final InterceptorCheck interceptors;
    private boolean started;

    /** Takes the value of {@code concordat.excluded-beans}. */
    public SessionFactoryPostProcessor(Set<String> excluded) {
        this.interceptors = new InterceptorCheck(excluded);
    }

    /** Early, so that it also sees a factory that another post-processor depends on. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** Adds {@link SnapshotCacheContributor} to a factory that is about to be built. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean factory) {
            factory.getJpaPropertyMap()
                    .putIfAbsent(
                            AvailableSettings.CLASSLOADERS,
                            List.of(SnapshotCacheContributor.classLoader(factory.getBeanClassLoader())));
        } else if (bean instanceof ResourceLoaderAware factory
                && isLocalSessionFactoryBean(bean.getClass())
                && new BeanWrapperImpl(bean).getPropertyValue("resourceLoader") instanceof ResourceLoader resources) {
            factory.setResourceLoader(
                    new DefaultResourceLoader(SnapshotCacheContributor.classLoader(resources.getClassLoader())));
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean factory) {
            register(factory::getNativeEntityManagerFactory, factory.getBootstrapExecutor() != null);
        } else if (bean instanceof FactoryBean<?> factory && isLocalSessionFactoryBean(bean.getClass())) {
            SessionFactory product = productOf(factory);
            register(() -> product, product != null && Proxy.isProxyClass(product.getClass()));
        } else if (bean instanceof EntityManagerFactoryInfo proxy) {
            register(proxy::getNativeEntityManagerFactory, true);
        } else if (bean instanceof SessionFactoryImplementor factory) {
            register(() -> factory, Proxy.isProxyClass(factory.getClass()));
        }
        return bean;
    }

    /**
     * Registers the listeners now, or after all singletons have been created.
     *
     * @param mayBlock whether the factory may still be bootstrapping in the background, which the startup must not wait
     *     for
     */
    private void register(Supplier<@Nullable EntityManagerFactory> source, boolean mayBlock) {
        Runnable registration = () -> {
            if (source.get() instanceof SessionFactory hibernate) {
                SessionFactoryImplementor factory = hibernate.unwrap(SessionFactoryImplementor.class);
                if (factory != null && registered.add(factory)) {
                    interceptors.verify(factory.getSessionFactoryOptions());
                    CacheListener.register(factory);
                    EntityWrites.register(factory);
                    CommitHooks.register(factory);
                }
            }
        };
        if (!mayBlock || !defer(registration)) {
            registration.run();
        }
    }

    /** Compares names, because the class is in different packages in Spring 6 and 7. */
    private static boolean isLocalSessionFactoryBean(@Nullable Class<?> type) {
        return type != null
                && (SESSION_FACTORY_BEANS.contains(type.getName()) || isLocalSessionFactoryBean(type.getSuperclass()));
    }

    private static @Nullable SessionFactory productOf(FactoryBean<?> factory) {
        try {
            return (SessionFactory) factory.getObject();
        } catch (Exception e) {
            throw new IllegalStateException("Could not get the session factory of " + factory, e);
        }
    }

    private synchronized boolean defer(Runnable registration) {
        return !started && deferred.add(registration);
    }

    @Override
    public void afterSingletonsInstantiated() {
        synchronized (this) {
            started = true;
        }
        deferred.forEach(Runnable::run);
        deferred.clear();
    }
}
