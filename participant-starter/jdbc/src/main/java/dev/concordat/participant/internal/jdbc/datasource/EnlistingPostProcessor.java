package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.spring.participation.UnsupportedParts;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.support.SpringMember;
import dev.concordat.participant.internal.support.TransparentProxy;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.util.ClassUtils;

/**
 * Wraps every DataSource bean that is not excluded by name. It runs last among the ordered post-processors. An
 * unordered one that adds its own wrapper receives the starter's wrapper, so its connections are still enlisted.
 */
public final class EnlistingPostProcessor implements BeanPostProcessor, Ordered {

    private static final String SCOPED_TARGET = "scopedTarget.";
    private static final String SNAPSHOT_ORDERS = "concordatSnapshotOrders";

    private final BeanFactory beans;
    private final Exclusions exclusions;
    private final Supplier<DataSourceRegistry> dataSources;
    private final BranchEnlistment enlistment;
    private final EnlistmentStatus enlistmentStatus;
    private final UnsupportedDataSources unsupported;

    public EnlistingPostProcessor(
            BeanFactory beans,
            Exclusions exclusions,
            Supplier<DataSourceRegistry> dataSources,
            BranchEnlistment enlistment,
            EnlistmentStatus enlistmentStatus) {
        this.beans = beans;
        this.exclusions = exclusions;
        this.dataSources = dataSources;
        this.enlistment = enlistment;
        this.enlistmentStatus = enlistmentStatus;
        this.unsupported = new UnsupportedDataSources(beans.getBeanProvider(UnsupportedParts.class));
    }

    /** Returns the counterpart of this class for DataSources that are not beans, but the sources of a router. */
    public RoutedSources routedSources() {
        return new RoutedSources(exclusions, dataSources, enlistment, enlistmentStatus, unsupported);
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof DataSource dataSource) || TypedDataSource.isWrapper(dataSource)) {
            return bean;
        }
        DataSource wrapped = registerAndWrap(publicName(name), name, dataSource);
        if (name.startsWith(SCOPED_TARGET) && beans.containsBean(publicName(name))) {
            requireClassOfProxy(publicName(name), wrapped);
        }
        return wrapped;
    }

    /** Otherwise every call of the scoped proxy would fail. */
    private void requireClassOfProxy(String name, Object target) {
        Object proxy = beans.getBean(name);
        Class<?> declared = ClassUtils.getUserClass(proxy);
        if (AopUtils.isCglibProxy(proxy) && !declared.isInstance(target)) {
            throw new InvalidSettingException(
                    "The scoped DataSource '" + name + "' is declared as " + declared.getName()
                            + ", but the starter's wrapper cannot have that class.",
                    "Change the return type of the @Bean method of '" + name + "' from " + declared.getSimpleName()
                            + " to DataSource.");
        }
    }

    /** Registers and wraps a DataSource that was just created and has not been injected yet. */
    private DataSource registerAndWrap(String name, String beanName, DataSource dataSource) {
        Optional<DataSource> refusing = exclusions.excludes(name) || isScopedProxy(name, beanName)
                ? Optional.empty()
                : unsupported.inspect(name, dataSource);
        if (refusing.isPresent()) {
            enlistmentStatus.markExcluded(name);
            return expose(refusing.get(), dataSource);
        }

        DataSourceRole role = role(name, beanName, dataSource);
        if (role == DataSourceRole.EMBEDDED) {
            return expose(enlistmentStatus.wrapEmbedded(name, dataSource), dataSource);
        }
        if (role == DataSourceRole.PARTICIPATING) {
            enlistmentStatus.markParticipating(name);
        } else if (role == DataSourceRole.EXCLUDED) {
            enlistmentStatus.markExcluded(name);
        }
        dataSources.get().register(name, dataSource, role);
        return switch (role) {
            case PARTICIPATING -> expose(new EnlistingDataSource(dataSource, enlistment, name), dataSource);
            case EXCLUDED -> guardExcluded(name, beanName, dataSource);
            case ENLISTED_BY_TARGET -> guardReadOnlyTarget(name, dataSource);
            case EMBEDDED, UNFIT -> dataSource;
        };
    }

    private DataSource expose(DataSource wrapper, DataSource dataSource) {
        DataSource bean = TypedDataSource.of(wrapper, dataSource);
        beans.getBeanProvider(RefreshExclusion.class).ifAvailable(refresh -> refresh.exclude(bean.getClass()));
        return bean;
    }

    /** A bean whose class cannot be proxied may be injected by that class, so it is replaced only if snapshots are on. */
    private DataSource guardExcluded(String name, String beanName, DataSource dataSource) {
        boolean replaceable = TransparentProxy.keepsClassOf(dataSource)
                || beans.containsBean(SNAPSHOT_ORDERS)
                || (beans.containsBean(beanName) && beans.getType(beanName, false) == DataSource.class);
        return replaceable && !isScopedProxy(name, beanName)
                ? NonParticipatingSource.decorate(enlistment, "the DataSource '" + name + "' is excluded", dataSource)
                : dataSource;
    }

    /** A lazy proxy's second target need not be a bean, and has no getter. */
    private DataSource guardReadOnlyTarget(String name, DataSource dataSource) {
        if (dataSource instanceof LazyConnectionDataSourceProxy lazy
                && SpringMember.READ_ONLY_TARGET.get(lazy) instanceof DataSource target
                && !DataSourceChain.enlists(target)) {
            lazy.setReadOnlyDataSource(NonParticipatingSource.decorate(
                    enlistment,
                    "the read-only target of the DataSource '" + name + "' is excluded or not a bean",
                    target));
        }
        return dataSource;
    }

    private boolean isScopedProxy(String name, String beanName) {
        return name.equals(beanName) && beans.containsBean(SCOPED_TARGET + name);
    }

    /** The only place that decides how a DataSource is treated. */
    private DataSourceRole role(String name, String beanName, DataSource dataSource) {
        if (exclusions.excludes(name)) {
            return DataSourceRole.EXCLUDED;
        }
        if (isScopedProxy(name, beanName) || DataSourceChain.enlists(dataSource)) {
            return DataSourceRole.ENLISTED_BY_TARGET;
        }
        return EnlistmentStatus.isEmbedded(
                        DataSourceChain.leaves(name, dataSource).values())
                ? DataSourceRole.EMBEDDED
                : DataSourceRole.PARTICIPATING;
    }

    /**
     * Returns the bean name that the application uses. For the target of a scoped proxy, that is the name of the proxy.
     */
    public static String publicName(String name) {
        return name.startsWith(SCOPED_TARGET) ? name.substring(SCOPED_TARGET.length()) : name;
    }
}
