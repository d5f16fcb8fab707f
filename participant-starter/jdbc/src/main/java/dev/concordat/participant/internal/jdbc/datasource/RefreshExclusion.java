package dev.concordat.participant.internal.jdbc.datasource;

import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.StringUtils;

/**
 * Keeps a Spring Cloud refresh from rebinding the properties of a wrapped DataSource, which would fail the whole refresh. Spring Cloud
 * skips Hikari pools by their class name, which the wrapper hides.
 */
public final class RefreshExclusion {

    private static final String PROPERTY = "spring.cloud.refresh.never-refreshable";
    private static final String SPRING_CLOUD_DEFAULT = "com.zaxxer.hikari.HikariDataSource";

    private final ConfigurableEnvironment environment;

    public RefreshExclusion(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    synchronized void exclude(Class<?> wrapper) {
        String excluded = environment.getProperty(PROPERTY, SPRING_CLOUD_DEFAULT);
        if (!StringUtils.commaDelimitedListToSet(excluded).contains(wrapper.getName())) {
            environment
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "concordatRefreshExclusion", Map.of(PROPERTY, excluded + "," + wrapper.getName())));
        }
    }
}
