package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.spring.startup.AotSwitches;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * Lets an application that configures no database start without a DataSource. The starter depends on spring-jdbc and HikariCP,
 * which would otherwise make Spring Boot require one, also with {@code concordat.enabled=false}.
 *
 * <p>Boot's auto-configuration cannot simply be excluded, because the beans that may supply a URL are unknown at that point. A
 * placeholder definition makes it back off instead, and is removed before any bean is created.
 */
@AutoConfiguration(
        beforeName = {NoDatabaseAutoConfiguration.BOOT_4_DATA_SOURCE, NoDatabaseAutoConfiguration.BOOT_3_DATA_SOURCE})
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnClass(
        name = {"org.springframework.boot.jdbc.DatabaseDriver", "org.springframework.jdbc.core.JdbcTemplate"})
@ConditionalOnMissingBean(
        value = {DataSource.class, XADataSource.class},
        type = {
            "org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails",
            "org.springframework.boot.autoconfigure.jdbc.JdbcConnectionDetails",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceProperties",
            "org.springframework.boot.autoconfigure.jdbc.DataSourceProperties"
        })
@Conditional(NoDatabaseAutoConfiguration.NoDatabaseExpected.class)
class NoDatabaseAutoConfiguration {

    static final String BOOT_4_DATA_SOURCE = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";
    static final String BOOT_3_DATA_SOURCE = "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration";

    private static final Logger LOG = LoggerFactory.getLogger(NoDatabaseAutoConfiguration.class);
    private static final String PLACEHOLDER = "concordatNoDatabasePlaceholder";

    /** Unlike a DataSource, this type activates no further auto-configuration. */
    interface Placeholder extends XADataSource {}

    @Bean(PLACEHOLDER)
    Placeholder placeholder() {
        throw new IllegalStateException("No database is configured. Set spring.datasource.url.");
    }

    @Bean
    static PlaceholderRemover concordatNoDatabase(Environment environment) {
        return new PlaceholderRemover(environment);
    }

    record PlaceholderRemover(Environment environment) implements BeanDefinitionRegistryPostProcessor {
        @Override
        public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
            if (registry.containsBeanDefinition(PLACEHOLDER)) {
                registry.removeBeanDefinition(PLACEHOLDER);
                LOG.info("No DataSource is auto-configured, because spring.datasource.url is not set");
            } else if (environment.containsProperty("spring.datasource.url")) {
                LOG.warn("spring.datasource.url is ignored, because no bean required a DataSource when Spring AOT"
                        + " processed this application. Run process-aot with any value of spring.datasource.url");
            }
        }
    }

    /**
     * A driver alone may come from a shared parent POM. With a library that needs a database, Boot reports the missing URL.
     * During AOT processing a bean that requires one counts too, because the URL may be set only at run time.
     */
    static final class NoDatabaseExpected implements ConfigurationCondition {

        private static final List<String> LIBRARIES = List.of(
                "org.springframework.data.jpa.repository.JpaRepository",
                "org.springframework.data.jdbc.core.JdbcAggregateTemplate",
                "org.mybatis.spring.SqlSessionTemplate",
                "org.flywaydb.core.Flyway",
                "liquibase.Liquibase");

        @Override
        public ConfigurationPhase getConfigurationPhase() {
            return ConfigurationPhase.REGISTER_BEAN;
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ClassLoader loader = context.getClassLoader();
            Predicate<@Nullable String> present = type -> type != null && ClassUtils.isPresent(type, loader);
            return !Binder.get(context.getEnvironment())
                            .bind("spring.datasource", Bindable.mapOf(String.class, Object.class))
                            .isBound()
                    && EmbeddedDatabaseConnection.get(loader) == EmbeddedDatabaseConnection.NONE
                    && ((LIBRARIES.stream().noneMatch(present) && !isRequiredInBuild(context))
                            || Stream.of(DatabaseDriver.values())
                                    .noneMatch(driver -> present.test(driver.getDriverClassName())));
        }

        private static boolean isRequiredInBuild(ConditionContext context) {
            return AotSwitches.isProcessing()
                    && DatabaseDependencies.isAnyUnsatisfied(Objects.requireNonNull(context.getBeanFactory()));
        }
    }
}
