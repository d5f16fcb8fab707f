package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.adapter.servlet.BranchContextFilter;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.datasource.TypedDataSource;
import dev.concordat.participant.internal.spring.boot.PropagatingRestClientCustomizer;
import dev.concordat.participant.internal.spring.diagnostics.InvalidSettingFailureAnalyzer;
import dev.concordat.participant.internal.spring.diagnostics.UnfitDatabaseFailureAnalyzer;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.verification.support.ClosedPort;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

class AutoConfigurationTest {

    private static final AutoConfigurations STARTER = AutoConfigurations.of(
            ConcordatAutoConfiguration.class,
            ParticipantAutoConfiguration.class,
            ParticipantWebAutoConfiguration.class,
            HealthCheckAutoConfiguration.class,
            ClientBuildersAutoConfiguration.class,
            ParticipantHealthAutoConfiguration.class,
            StrayDataSourceAutoConfiguration.class);

    private final ApplicationContextRunner runner = new ApplicationContextRunner().withConfiguration(STARTER);

    private final ApplicationContextRunner configured = runner.withPropertyValues(
            "spring.application.name=trip",
            "concordat.propagation.accept-unsigned=true",
            "concordat.coordinator.urls=" + ClosedPort.URL + "," + ClosedPort.URL);

    @Test
    void anInitiatorNeedsNeitherDatabaseNorWebServer() {
        configured.run(context -> assertThat(context)
                .hasNotFailed()
                .hasSingleBean(GlobalTransactionTemplate.class)
                .hasSingleBean(BranchPropagationInterceptor.class)
                .hasSingleBean(PropagatingRestClientCustomizer.class)
                .doesNotHaveBean(PhaseTwo.class)
                .doesNotHaveBean(FilterRegistrationBean.class)
                .doesNotHaveBean(HealthIndicator.class));
    }

    @Test
    void aWebApplicationGetsTheFilter() {
        new WebApplicationContextRunner()
                .withConfiguration(STARTER)
                .withPropertyValues(
                        "spring.application.name=trip",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + ClosedPort.URL)
                .run(context -> assertThat(context.getBean("concordatBranchContextFilter", FilterRegistrationBean.class)
                                .getFilter())
                        .isInstanceOf(BranchContextFilter.class));
    }

    @Test
    void flagsAcceptEverySpellingThatTheBinderDoes() {
        new WebApplicationContextRunner()
                .withConfiguration(STARTER)
                .withPropertyValues(
                        "spring.application.name=trip",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + ClosedPort.URL,
                        "concordat.participant.snapshots=yes",
                        "concordat.one-phase-commit=off")
                .run(context -> assertThat(context)
                        .hasBean("concordatSnapshotVaryFilter")
                        .doesNotHaveBean("concordatOnePhasePostProcessor"));
    }

    @ParameterizedTest
    @CsvSource({
        "unrelated=1, true",
        "concordat.threads.contextless-work=reject, true",
        "concordat.threads.contextless-work=WARN, false"
    })
    void contextlessWorkIsRejectedUnlessThePropertyIsWarn(String setting, boolean rejects) {
        configured
                .withPropertyValues(setting)
                .run(context -> assertThat(
                                context.getBean(ContextlessWork.class).rejects())
                        .isEqualTo(rejects));
    }

    @Test
    void unknownValueOfContextlessWorkStopsTheStart() {
        configured
                .withPropertyValues("concordat.threads.contextless-work=allow")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(
                                "concordat.threads.contextless-work is 'allow', but must be reject or warn."));
    }

    @Test
    void disabledStarterRegistersOnlyATemplate() {
        configured
                .withPropertyValues("concordat.enabled=false")
                .run(context -> assertThat(context.getBeanDefinitionNames())
                        .filteredOn(name -> name.contains("oncordat") || name.contains("lobalTransaction"))
                        .isSubsetOf("globalTransactionTemplate", DisabledAutoConfiguration.class.getName()));
    }

    @Test
    void optionalPartsAreOptional() {
        configured
                .withClassLoader(new FilteredClassLoader(
                        Flyway.class, HealthIndicator.class, RestClientCustomizer.class, jakarta.servlet.Filter.class))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(GlobalTransactionTemplate.class)
                        .doesNotHaveBean(PropagatingRestClientCustomizer.class));
    }

    @Test
    void backsOffForTheApplicationsBeans() {
        GlobalTransactionTemplate own = new GlobalTransactionTemplate() {
            @Override
            public <T extends @Nullable Object, E extends Throwable> T execute(
                    dev.concordat.participant.GlobalTransactionOptions options,
                    dev.concordat.participant.GlobalTransactionCallback<T, E> callback)
                    throws E {
                return callback.execute(null);
            }
        };
        configured
                .withBean(GlobalTransactionTemplate.class, () -> own)
                .run(context -> assertThat(context.getBean(GlobalTransactionTemplate.class))
                        .isSameAs(own));
    }

    @Test
    void missingCoordinatorFailsStartupAndNamesTheProperty() {
        runner.withPropertyValues("spring.application.name=trip")
                .run(context -> assertThat(analysis(context.getStartupFailure()).getAction())
                        .contains("concordat.coordinator.urls"));
    }

    @Test
    void missingNameFailsStartupAndNamesTheProperty() {
        runner.withPropertyValues(
                        "concordat.propagation.accept-unsigned=true", "concordat.coordinator.urls=" + ClosedPort.URL)
                .run(context -> assertThat(analysis(context.getStartupFailure()).getAction())
                        .contains("concordat.participant.name"));
    }

    @Test
    void invalidNameClusterOrUrlIsExplained() {
        configured
                .withPropertyValues("concordat.participant.name=Bank A")
                .run(context -> assertThat(analysis(context.getStartupFailure()).getDescription())
                        .contains("Bank A"));
        configured
                .withPropertyValues("concordat.cluster-id=a:b")
                .run(context -> assertThat(analysis(context.getStartupFailure()).getAction())
                        .contains("concordat.cluster-id"));
        configured
                .withPropertyValues("concordat.coordinator.urls=127.0.0.1")
                .run(context -> assertThat(analysis(context.getStartupFailure()).getDescription())
                        .contains("not an http or https URL"));
    }

    @Test
    void configuredDataSourceMustExist() {
        configured
                .withBean("first", DataSource.class, DriverManagerDataSource::new)
                .withPropertyValues("concordat.participant.data-source=third")
                .run(context -> assertThat(analysis(context.getStartupFailure()).getDescription())
                        .contains("third"));
    }

    @Test
    @Tag("slow")
    void everyDataSourceIsEnlistedUnlessExcluded() {
        configured
                .withBean("first", DataSource.class, AutoConfigurationTest::unreachable)
                .withBean("second", DataSource.class, AutoConfigurationTest::unreachable)
                .withBean("third", DataSource.class, AutoConfigurationTest::unreachable)
                .withPropertyValues("concordat.participant.excluded-data-sources=second,third")
                .run(context -> {
                    assertThat(TypedDataSource.untyped((DataSource) context.getBean("first")))
                            .isInstanceOf(EnlistingDataSource.class);
                    assertThat(TypedDataSource.untyped((DataSource) context.getBean("second")))
                            .isNotInstanceOf(EnlistingDataSource.class);
                    assertThat(TypedDataSource.untyped((DataSource) context.getBean("third")))
                            .isNotInstanceOf(EnlistingDataSource.class);
                });
        configured
                .withBean("first", DataSource.class, AutoConfigurationTest::unreachable)
                .withBean("second", DataSource.class, AutoConfigurationTest::unreachable)
                .withPropertyValues("concordat.participant.data-source=second")
                .run(context -> {
                    assertThat(TypedDataSource.untyped((DataSource) context.getBean("first")))
                            .isNotInstanceOf(EnlistingDataSource.class);
                    assertThat(TypedDataSource.untyped((DataSource) context.getBean("second")))
                            .isInstanceOf(EnlistingDataSource.class);
                });
    }

    private static DataSource unreachable() {
        return new DriverManagerDataSource("jdbc:postgresql://" + ClosedPort.ADDRESS + "/nowhere");
    }

    @Test
    void unsupportedDatabaseFailsStartupUnlessExcluded() {
        configured
                .withBean("foreign", DataSource.class, AutoConfigurationTest::foreign)
                .run(context -> {
                    FailureAnalysis analysis = new UnfitDatabaseFailureAnalyzer()
                            .analyze(Objects.requireNonNull(context.getStartupFailure()));
                    assertThat(Objects.requireNonNull(analysis).getDescription())
                            .contains("'foreign'")
                            .contains("Oracle");
                    assertThat(analysis.getAction()).contains("concordat.participant.excluded-data-sources");
                });
        configured
                .withBean("foreign", DataSource.class, AutoConfigurationTest::foreign)
                .withPropertyValues("concordat.participant.excluded-data-sources=foreign")
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static DataSource foreign() {
        DatabaseMetaData metaData = stub(DatabaseMetaData.class, "getDatabaseProductName", "Oracle");
        Connection connection = stub(Connection.class, "getMetaData", metaData);
        return stub(DataSource.class, "getConnection", connection);
    }

    private static <T> T stub(Class<T> type, String name, Object response) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
                    case "isWrapperFor", "isClosed" -> false;
                    case "getAutoCommit" -> true;
                    case "hashCode" -> System.identityHashCode(self);
                    case "equals" ->
                        System.identityHashCode(self) == System.identityHashCode(Objects.requireNonNull(arguments)[0]);
                    default -> method.getName().equals(name) ? response : null;
                }));
    }

    @Test
    void dataSourceCreatedInsideAnotherBeanFailsStartup() {
        configured.withBean("reports", Reports.class, Reports::new).run(context -> {
            assertThat(analysis(context.getStartupFailure()).getDescription()).contains("'reports'");
            assertThat(analysis(context.getStartupFailure()).getAction())
                    .contains("concordat.participant.excluded-data-sources");
        });
        configured
                .withBean("reports", Reports.class, Reports::new)
                .withPropertyValues("concordat.participant.excluded-data-sources=reports")
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** An application bean that creates its own DataSource. */
    static class Reports {
        private final JdbcClient jdbc = JdbcClient.create(outOfReachPool());

        private static DataSource outOfReachPool() {
            return new DriverManagerDataSource("jdbc:postgresql://" + ClosedPort.ADDRESS + "/nowhere") {
                @Override
                public Connection getConnection() {
                    return stub(Connection.class, "close", "");
                }
            };
        }

        JdbcClient jdbc() {
            return jdbc;
        }
    }

    @Test
    @Tag("slow")
    void templateOnAnUnwrappedDataSourceFailsStartup() {
        DataSource pool = foreign();
        configured
                .withPropertyValues("concordat.participant.excluded-data-sources=mine")
                .withBean("mine", DataSource.class, () -> pool)
                .withBean("template", JdbcTemplate.class, () -> new JdbcTemplate(pool))
                .run(context -> assertThat(context).hasNotFailed());
        configured
                .withBean("orders", DataSource.class, AutoConfigurationTest::unreachable)
                .withBean("template", JdbcTemplate.class, () -> new JdbcTemplate(foreign()))
                .run(context -> assertThat(analysis(context.getStartupFailure()).getDescription())
                        .contains("'template'"));
        configured
                .withBean("orders", DataSource.class, AutoConfigurationTest::unreachable)
                .withUserConfiguration(Templates.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void entityManagerFactoryOnAnUnwrappedDataSourceFailsStartup() {
        configured
                .withBean("orders", DataSource.class, AutoConfigurationTest::unreachable)
                .withBean("entities", LocalContainerEntityManagerFactoryBean.class, AutoConfigurationTest::entities)
                .run(context -> assertThat(analysis(context.getStartupFailure()).getDescription())
                        .contains("'entities'"));
    }

    private static LocalContainerEntityManagerFactoryBean entities() {
        LocalContainerEntityManagerFactoryBean entities = new LocalContainerEntityManagerFactoryBean();
        entities.setDataSource(foreign());
        entities.setPackagesToScan("no.such.entities");
        entities.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        entities.setJpaPropertyMap(Map.of(
                "hibernate.boot.allow_jdbc_metadata_access", "false",
                "hibernate.dialect", "org.hibernate.dialect.PostgreSQLDialect"));
        return entities;
    }

    @Test
    void dataSourceCreatedTooEarlyToWrapFailsStartup() {
        configured
                .withBean("early", DataSource.class, AutoConfigurationTest::foreign)
                .withUserConfiguration(GreedyConfiguration.class)
                .run(context -> assertThat(analysis(context.getStartupFailure()).getDescription())
                        .contains("'early'")
                        .contains("before the starter could"));
    }

    @Configuration(proxyBeanMethods = false)
    static class GreedyConfiguration {

        @Bean
        static Greedy greedy(DataSource needed) {
            return new Greedy(needed);
        }
    }

    /** A post-processor that is created, along with its dependencies, before those of lower precedence. */
    static class Greedy implements BeanPostProcessor, PriorityOrdered {

        final DataSource needed;

        Greedy(DataSource needed) {
            this.needed = needed;
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Test
    @Tag("slow")
    void beanMethodOfALiteConfigurationIsNotInvokedAgain() {
        configured
                .withUserConfiguration(LiteConfiguration.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Configuration(proxyBeanMethods = false)
    public static class LiteConfiguration {

        @Bean
        public DataSource getDataSource() {
            return unreachable();
        }
    }

    @Configuration
    static class Templates {

        @Bean
        JdbcTemplate template(DataSource dataSource) {
            return new JdbcTemplate(dataSource);
        }
    }

    @Test
    @Tag("slow")
    void dataSourceThatIsNoAutowireCandidateParticipates() {
        configured
                .withBean("only", DataSource.class, AutoConfigurationTest::unreachable, definition -> {
                    ((AbstractBeanDefinition) definition).setDefaultCandidate(false);
                })
                .run(context -> assertThat(TypedDataSource.untyped((DataSource) context.getBean("only")))
                        .isInstanceOf(EnlistingDataSource.class));
    }

    @Test
    void oneClientServesAllCoordinators() {
        configured.run(context -> assertThat(context).hasSingleBean(CoordinatorClient.class));
    }

    private static FailureAnalysis analysis(@Nullable Throwable failure) {
        FailureAnalyzer analyzer = new InvalidSettingFailureAnalyzer();
        FailureAnalysis analysis = analyzer.analyze(Objects.requireNonNull(failure));
        assertThat(analysis).isNotNull();
        return Objects.requireNonNull(analysis);
    }
}
