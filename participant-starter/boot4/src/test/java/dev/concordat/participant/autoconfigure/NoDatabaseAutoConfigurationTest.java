package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.SimpleBeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.mock.env.MockEnvironment;

class NoDatabaseAutoConfigurationTest {

    private static final String URL = "jdbc:postgresql://127.0.0.1/never-connected";
    private static final String EMBEDDED = "org.h2|org.hsqldb";
    private static final String LIBRARIES = "org.springframework.data|org.mybatis|org.flywaydb|liquibase";

    private final ApplicationContextRunner withDriver = without(EMBEDDED, LIBRARIES);

    /** Sorts after the starter's auto-configuration by its name. */
    @AutoConfiguration(before = DataSourceAutoConfiguration.class)
    static class ServiceConnection {
        @Bean
        JdbcConnectionDetails details() {
            JdbcConnectionDetails details = mock(CALLS_REAL_METHODS);
            when(details.getJdbcUrl()).thenReturn(URL);
            return details;
        }
    }

    private static ApplicationContextRunner without(String... packages) {
        return new ApplicationContextRunner()
                .withClassLoader(
                        new FilteredClassLoader(String.join("|", packages).split("\\|")))
                .withConfiguration(AutoConfigurations.of(
                        NoDatabaseAutoConfiguration.class,
                        DataSourceAutoConfiguration.class,
                        JdbcTemplateAutoConfiguration.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {LIBRARIES, "org.postgresql|org.mariadb|com.mysql|org.testcontainers"})
    void startsWithOnlyDriversOrOnlyLibraries(String absent) {
        without(EMBEDDED, absent)
                .run(context ->
                        assertThat(context).doesNotHaveBean(DataSource.class).doesNotHaveBean(XADataSource.class));
    }

    @Test
    void keepsTheDataSourceOfAUrl() {
        withDriver
                .withPropertyValues("spring.datasource.url=" + URL)
                .run(context -> assertThat(context).hasSingleBean(DataSource.class));
    }

    @Test
    void keepsTheDataSourceOfAServiceConnection() {
        withDriver
                .withConfiguration(AutoConfigurations.of(ServiceConnection.class))
                .run(context -> assertThat(context).hasSingleBean(DataSource.class));
    }

    record ByConstructor(JdbcClient jdbc) {}

    static class ByField {
        @Autowired
        @Nullable
        DataSource optional;

        @Autowired
        JdbcTemplate jdbc;
    }

    static class BySetter {
        @Autowired
        void setJdbc(NamedParameterJdbcOperations jdbc) {}
    }

    static class ByFactoryMethod {
        @Bean
        String repository(DataSource dataSource) {
            return "repository";
        }
    }

    static class Optionally {
        @Autowired(required = false)
        JdbcTemplate jdbc;

        Optionally(ObjectProvider<DataSource> provider, Optional<JdbcClient> client) {}
    }

    static class OwnTemplate {
        @Autowired
        JdbcTemplate jdbc;

        @Bean
        static JdbcTemplate template() {
            return mock();
        }
    }

    /** Returns whether a build with Spring AOT, which has a driver and no URL, contains a DataSource. */
    private static boolean buildsDataSource(Class<?> application) {
        SpringProperties.setFlag(AbstractAotProcessor.AOT_PROCESSING);
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.setClassLoader(new FilteredClassLoader((EMBEDDED + "|" + LIBRARIES).split("\\|")));
            context.register(application, NoDatabaseAutoConfiguration.class, DataSourceAutoConfiguration.class);
            context.refreshForAotProcessing(new RuntimeHints());
            return context.getBeanFactory().getBeanNamesForType(DataSource.class, true, false).length > 0;
        } finally {
            SpringProperties.setProperty(AbstractAotProcessor.AOT_PROCESSING, null);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ByConstructor.class, ByField.class, BySetter.class, ByFactoryMethod.class})
    void aotBuildsTheDataSourceThatABeanRequires(Class<?> application) {
        assertThat(buildsDataSource(application)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(classes = {Object.class, Optionally.class, OwnTemplate.class})
    void aotBuildsNoDataSourceForADriverAlone(Class<?> application) {
        assertThat(buildsDataSource(application)).isFalse();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsOfAUrlIfTheBuildHasNoDataSource(CapturedOutput output) {
        NoDatabaseAutoConfiguration.concordatNoDatabase(
                        new MockEnvironment().withProperty("spring.datasource.url", URL))
                .postProcessBeanDefinitionRegistry(new SimpleBeanDefinitionRegistry());

        assertThat(output.getAll()).contains("spring.datasource.url is ignored");
    }

    @Test
    void keepsAnEmbeddedDatabase() {
        without(LIBRARIES).run(context -> assertThat(context).hasSingleBean(DataSource.class));
    }

    @Test
    void reportsTheMissingUrlIfADatabaseIsExpected() {
        for (ApplicationContextRunner runner :
                List.of(without(EMBEDDED), withDriver.withPropertyValues("spring.datasource.username=orders"))) {
            runner.run(context -> assertThat(context).getFailure().hasMessageContaining("Failed to determine"));
        }
    }
}
