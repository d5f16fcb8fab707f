package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;

/**
 * Wraps every DataSource bean that is not excluded by name. It runs last among the ordered post-processors. An
 * unordered one that adds its own wrapper receives the starter's wrapper, so its connections are still enlisted.
 */
public final class EnlistingPostProcessor implements BeanPostProcessor, Ordered {

    private static final String SCOPED_TARGET = "scopedTarget.";

    private final BeanFactory beans;
    private final Exclusions exclusions;
    private final Supplier<DataSourceRegistry> dataSources;
    private final BranchEnlistment enlistment;
    private final EnlistmentStatus enlistmentStatus;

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
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSource dataSource
                        && !(bean instanceof EnlistingDataSource)
                        && !(bean instanceof RefusingDataSource)
                ? registerAndWrap(publicName(name), name, dataSource)
                : bean;
    }

    /** Registers and wraps a DataSource that was just created and has not been injected yet. */
    private DataSource registerAndWrap(String name, String beanName, DataSource dataSource) {
        DataSourceRole role = role(name, beanName, dataSource);
        if (role == DataSourceRole.EMBEDDED) {
            return enlistmentStatus.wrapEmbedded(name, dataSource);
        }
        if (role == DataSourceRole.PARTICIPATING) {
            enlistmentStatus.markParticipating(name);
        } else if (role == DataSourceRole.EXCLUDED) {
            enlistmentStatus.markExcluded(name);
        }
        dataSources.get().register(name, dataSource, role);
        return switch (role) {
            case PARTICIPATING -> new EnlistingDataSource(dataSource, enlistment);
            case ENLISTED_BY_TARGET, EMBEDDED, EXCLUDED -> dataSource;
        };
    }

    /** The only place that decides how a DataSource is treated. */
    private DataSourceRole role(String name, String beanName, DataSource dataSource) {
        if (exclusions.excludes(name)) {
            return DataSourceRole.EXCLUDED;
        }
        boolean scopedProxy = name.equals(beanName) && beans.containsBean(SCOPED_TARGET + name);
        if (scopedProxy || DataSourceChain.enlists(dataSource)) {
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
    static String publicName(String name) {
        return name.startsWith(SCOPED_TARGET) ? name.substring(SCOPED_TARGET.length()) : name;
    }
}
