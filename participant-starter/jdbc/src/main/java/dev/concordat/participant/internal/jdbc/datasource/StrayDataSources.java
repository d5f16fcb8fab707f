package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Fails the startup if a bean uses a DataSource that is neither enlisted nor excluded, because it was created outside
 * the context or unwrapped. Writes through it would commit regardless of the global transaction's outcome.
 */
public final class StrayDataSources implements SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(StrayDataSources.class);
    private static final List<String> IGNORED_PACKAGES = List.of("org.flywaydb.", "liquibase.", "com.zaxxer.hikari.");

    private final ConfigurableListableBeanFactory beans;
    private final Exclusions exclusions;

    public StrayDataSources(ConfigurableListableBeanFactory beans, Exclusions exclusions) {

        this.beans = beans;
        this.exclusions = exclusions;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Set<DataSource> declared = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<DataSource> excluded = Collections.newSetFromMap(new IdentityHashMap<>());
        for (String name : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (beans.containsSingleton(name)) {
                DataSource dataSource = beans.getBean(name, DataSource.class);
                declared.add(dataSource);
                if (exclusions.excludes(name)) {
                    excluded.add(DataSourceChain.unwrapPool(dataSource));
                } else {
                    checkBean(name, dataSource);
                }
            }
        }
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null
                    && !(bean instanceof DataSource)
                    && !exclusions.excluded().contains(name)) {
                check(name, bean, declared, excluded);
            }
        }
    }

    /** Detects a DataSource bean that was created before the starter's post-processor, and so was not wrapped. */
    private void checkBean(String name, DataSource dataSource) {
        if (DataSourceChain.enlists(dataSource)) {
            return;
        }
        if (!returnsEnlistingConnections(name, dataSource)) {
            throw new InvalidSettingException(
                    "The DataSource '" + name + "' (" + dataSource.getClass().getName()
                            + ") was created before the starter could wrap it, so its"
                            + " writes would stay when a global transaction aborts.",
                    "Usually a BeanPostProcessor or a BeanFactoryPostProcessor depends on it:"
                            + " inject an ObjectProvider there, and make its @Bean method static. If the"
                            + " DataSource is never part of a global transaction, list '" + name
                            + "' in concordat.participant.excluded-data-sources, which gives up atomicity for its writes.");
        }
    }

    private void check(String name, Object bean, Set<DataSource> declared, Set<DataSource> excluded) {
        if (IGNORED_PACKAGES.stream().anyMatch(bean.getClass().getName()::startsWith)) {
            return;
        }
        for (DataSource dataSource : DataSourceFinder.of(bean)) {
            for (Map.Entry<String, DataSource> leaf :
                    DataSourceChain.leaves(name, dataSource).entrySet()) {
                boolean covered = declared.contains(dataSource)
                        || declared.contains(leaf.getValue())
                        || DataSourceChain.enlists(dataSource)
                        || excluded.contains(DataSourceChain.unwrapPool(leaf.getValue()));

                if (!covered && !returnsEnlistingConnections(name, dataSource)) {
                    throw new InvalidSettingException(
                            "The bean '" + name + "' (" + bean.getClass().getName() + ") uses a DataSource ("
                                    + leaf.getValue().getClass().getName()
                                    + ") that is not a bean, or was unwrapped from one, so its"
                                    + " writes would stay when a global transaction aborts.",
                            "Declare that DataSource as a bean and inject the bean itself into '" + name
                                    + "', without unwrapping it. If nothing that '" + name
                                    + "' writes belongs to a global transaction, list '" + name
                                    + "' in concordat.participant.excluded-data-sources, which gives up atomicity for its writes.");
                }
            }
        }
    }

    /** Inspects a connection, because some wrappers do not expose their target. */
    private static boolean returnsEnlistingConnections(String name, DataSource dataSource) {
        try (Connection connection = dataSource.getConnection()) {
            return EnlistingDataSource.enlists(connection);
        } catch (SQLException | RuntimeException e) {
            LOG.warn(
                    "Could not determine whether a DataSource participates in global"
                            + " transactions, because it returned no connection, bean={}",
                    name,
                    e);
            return true;
        }
    }
}
