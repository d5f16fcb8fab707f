package dev.concordat.participant.internal.adapter.hibernate;

import dev.concordat.participant.internal.feature.tcc.ContextSource;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.boot.internal.SessionFactoryOptionsBuilder;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;

/**
 * Wraps the tenant resolver of a session factory, so that every session that a handler opens has the tenant of its try. Loaded
 * only if Hibernate is on the class path.
 */
public final class HibernateTenant implements CurrentTenantIdentifierResolver<Object>, ContextSource {

    private static final Logger LOG = LoggerFactory.getLogger(HibernateTenant.class);

    private final String bean;
    private final CurrentTenantIdentifierResolver<Object> resolver;
    private final Map<Thread, TenantOverride> overrides = new ConcurrentHashMap<>();

    /** The try's tenant, and the application's tenant when the handler began. */
    private record TenantOverride(Object tenant, @Nullable Object replaced) {}

    private HibernateTenant(String bean, CurrentTenantIdentifierResolver<Object> resolver) {
        this.bean = bean;
        this.resolver = resolver;
    }

    /** Wraps the resolver of each factory bean that has one. */
    public static List<ContextSource> install(ListableBeanFactory beans) {
        List<ContextSource> tenants = new ArrayList<>();
        BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, EntityManagerFactory.class)
                .forEach((name, bean) -> {
                    EntityManagerFactory provider = bean instanceof EntityManagerFactoryInfo proxy
                            ? proxy.getNativeEntityManagerFactory()
                            : bean;
                    if (provider instanceof SessionFactoryImplementor factory
                            && factory.getCurrentTenantIdentifierResolver() != null) {
                        tenants.add(install(name, factory));
                    }
                });
        return tenants;
    }

    private static HibernateTenant install(String bean, SessionFactoryImplementor factory) {
        HibernateTenant tenant = new HibernateTenant(bean, factory.getCurrentTenantIdentifierResolver());
        // Only the options have the resolver however it was configured: as an instance, a class name or a bean.
        if (factory.getSessionFactoryOptions() instanceof SessionFactoryOptionsBuilder options) {
            options.applyCurrentTenantIdentifierResolver(tenant);
        }
        if (!tenant.equals(factory.getCurrentTenantIdentifierResolver())) {
            throw new InvalidSettingException(
                    "The tenant resolver of the bean '" + bean
                            + "' cannot be wrapped, so TCC handlers would run as the wrong tenant.",
                    "Use the Hibernate version that Spring Boot manages, without a custom SessionFactoryBuilder.");
        }
        return tenant;
    }

    @Override
    public String key() {
        return "tenant:" + bean;
    }

    @Override
    public @Nullable Object get() {
        return tenantOf(this);
    }

    private @Nullable Object tenantOf(CurrentTenantIdentifierResolver<Object> source) {
        try {
            return source.resolveCurrentTenantIdentifier();
        } catch (RuntimeException e) {
            LOG.debug("The thread has no tenant, bean={}", bean, e);
            return null;
        }
    }

    @Override
    public Runnable set(Object tenant) {
        Thread thread = Thread.currentThread();
        TenantOverride previous = overrides.put(thread, new TenantOverride(tenant, tenantOf(resolver)));
        return () -> overrides.compute(thread, (key, current) -> previous);
    }

    @Override
    public Object resolveCurrentTenantIdentifier() {
        TenantOverride override = overrides.get(Thread.currentThread());
        // A handler may switch to another tenant for a nested transaction.
        return override != null && Objects.equals(tenantOf(resolver), override.replaced())
                ? override.tenant()
                : resolver.resolveCurrentTenantIdentifier();
    }

    @Override
    public boolean validateExistingCurrentSessions() {
        return resolver.validateExistingCurrentSessions();
    }

    @Override
    public boolean isRoot(Object tenant) {
        return resolver.isRoot(tenant);
    }
}
