package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.util.List;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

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
        withDriver.withPropertyValues("spring.datasource.url=" + URL).run(context -> assertThat(context)
                .hasSingleBean(DataSource.class));
    }

    @Test
    void keepsTheDataSourceOfAServiceConnection() {
        withDriver
                .withConfiguration(AutoConfigurations.of(ServiceConnection.class))
                .run(context -> assertThat(context).hasSingleBean(DataSource.class));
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
