package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Keeps a Spring Cloud refresh from rebinding the properties of a wrapped DataSource, which would fail the whole refresh. Spring Cloud
 * skips Hikari pools by their class name, which the wrapper hides.
 */
public final class RefreshExclusion implements BeanFactoryPostProcessor {

    private static final String PROPERTY = "spring.cloud.refresh.never-refreshable";
    private static final String SPRING_CLOUD_DEFAULT = "com.zaxxer.hikari.HikariDataSource";

    private final ConfigurableEnvironment environment;

    public RefreshExclusion(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        String excluded =
                environment.getProperty(PROPERTY, SPRING_CLOUD_DEFAULT) + "," + EnlistingDataSource.class.getName();
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource("concordatRefreshExclusion", Map.of(PROPERTY, excluded)));
    }
}
