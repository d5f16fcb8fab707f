package dev.concordat.participant.autoconfigure;

import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Skips Spring Boot's DataSource auto-configuration in an application that has neither a JDBC driver nor a
 * {@code spring.datasource} property. The starter depends on spring-jdbc and HikariCP, which would otherwise make Boot require a
 * database. That dependency exists with {@code concordat.enabled=false} too, so this filter ignores the property.
 */
final class NoDatabaseFilter implements AutoConfigurationImportFilter, EnvironmentAware, BeanClassLoaderAware {

    static final String BOOT_4_DATA_SOURCE = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";
    static final String BOOT_3_DATA_SOURCE = "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration";

    private Environment environment = new StandardEnvironment();
    private @Nullable ClassLoader classLoader;

    @Override
    public void setEnvironment(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void setBeanClassLoader(ClassLoader classLoader) {
        this.classLoader = classLoader;
    }

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[candidates.length];
        for (int i = 0; i < candidates.length; i++) {
            boolean dataSource = BOOT_4_DATA_SOURCE.equals(candidates[i]) || BOOT_3_DATA_SOURCE.equals(candidates[i]);
            matches[i] = !dataSource || hasDriver() || hasProperties();
        }
        return matches;
    }

    private boolean hasDriver() {
        return Arrays.stream(DatabaseDriver.values())
                .map(DatabaseDriver::getDriverClassName)
                .anyMatch(driver -> driver != null && ClassUtils.isPresent(driver, classLoader));
    }

    private boolean hasProperties() {
        return !Binder.get(environment)
                .bind("spring.datasource", Bindable.mapOf(String.class, Object.class))
                .orElse(Map.of())
                .isEmpty();
    }
}
