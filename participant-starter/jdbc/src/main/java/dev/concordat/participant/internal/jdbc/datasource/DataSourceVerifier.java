package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Checks all DataSources after the singletons have been created. Lazy and scoped DataSources are created at this point
 * if possible, because prepared branches in their databases must be finished even if the application never uses them.
 */
public final class DataSourceVerifier implements SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(DataSourceVerifier.class);
    private static final String DATA_SOURCE_PROPERTY = "concordat.participant.data-source";

    private final ConfigurableListableBeanFactory beans;
    private final Exclusions exclusions;
    private final DataSourceRegistry dataSources;

    public DataSourceVerifier(
            ConfigurableListableBeanFactory beans, Exclusions exclusions, DataSourceRegistry dataSources) {
        this.beans = beans;
        this.exclusions = exclusions;
        this.dataSources = dataSources;
    }

    @Override
    public void afterSingletonsInstantiated() {
        String only = exclusions.onlyDataSource();
        if (only != null && !(beans.containsBean(only) && beans.isTypeMatch(only, DataSource.class))) {
            throw new InvalidSettingException(
                    "There is no DataSource bean '" + only + "'.",
                    "Correct " + DATA_SOURCE_PROPERTY
                            + ", or remove it: by default, every DataSource that is not listed in"
                            + " concordat.participant.excluded-data-sources participates.");
        }
        for (String excluded : exclusions.excluded()) {
            // The source of a router is listed as router[key].
            if (!beans.containsBean(excluded.replaceFirst("\\[.*]$", ""))) {
                LOG.warn(
                        "A bean listed in concordat.participant.excluded-data-sources does not exist, bean={}",
                        excluded);
            }
        }
        for (String name : beans.getBeanNamesForType(DataSource.class, true, true)) {
            if (!exclusions.excludes(name) && !beans.isPrototype(name)) {
                instantiate(name);
            }
        }
        dataSources.verify();
    }

    private void instantiate(String name) {
        if (beans.isSingleton(name)) {
            beans.getBean(name);
            return;
        }
        try {
            beans.getBean(name);
        } catch (BeansException | IllegalStateException e) {
            if (NestedExceptionUtils.getRootCause(e) instanceof InvalidSettingException invalid) {
                throw invalid;
            }
            dataSources.expect(EnlistingPostProcessor.publicName(name));
            LOG.warn(
                    "Could not create a DataSource at startup because its scope is not active."
                            + " Prepared branches in its database are finished after its first use, bean={}",
                    name);
        }
    }
}
