package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.jdbc.dialect.PoolInternals;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.TemporalAmount;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.apache.ibatis.session.SqlSessionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that the beans that the starter wraps keep their classes, and still participate. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class InjectionByClassIT {

    private final Database database = PostgresServer.shared().createDatabase();
    private final StubCoordinator coordinator = new StubCoordinator();
    private final ConfigurableApplicationContext context = start(Beans.class);
    private final Injected injected = context.getBean(Injected.class);

    static class Router extends AbstractRoutingDataSource {

        @Override
        protected Object determineCurrentLookupKey() {
            return "red";
        }

        public Connection connectionOf(String tenant) throws SQLException {
            return Objects.requireNonNull(getResolvedDataSources().get(tenant)).getConnection();
        }
    }

    public interface Labelled {
        String label();
    }

    static final class FinalSource extends DriverManagerDataSource implements Labelled {

        FinalSource(Database database) {
            super(database.url(), database.user(), database.password());
        }

        @Override
        public String label() {
            return "final";
        }
    }

    static class RouterWithField extends Router {
        public String tenant = "red";
    }

    /** Unwraps to its target, as P6Spy does. */
    static class Decorator extends AbstractDataSource {

        private final DataSource target;

        Decorator(DataSource target) {
            this.target = target;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return target.getConnection();
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return target.getConnection(user, password);
        }

        @Override
        public <T> T unwrap(Class<T> type) throws SQLException {
            return target.unwrap(type);
        }
    }

    record Injected(
            HikariDataSource pool,
            Router router,
            Labelled labelled,
            ThreadPoolTaskExecutor executor,
            SimpleAsyncTaskScheduler scheduler,
            ConcurrentMapCacheManager caches) {}

    @EnableCaching
    static class Beans {

        @Bean
        @Primary
        @ConfigurationProperties("main.pool")
        HikariDataSource pool(Database database) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(database.url());
            pool.setUsername(database.user());
            pool.setPassword(database.password());
            pool.setMinimumIdle(0);
            return pool;
        }

        @Bean
        @RefreshScope
        HikariDataSource refreshed(Database database) {
            return pool(database);
        }

        @Bean
        @RefreshScope
        Router router(Database database) {
            Router router = new Router();
            router.setTargetDataSources(Map.of("red", new FinalSource(database)));
            return router;
        }

        @Bean
        FinalSource finalSource(Database database) {
            return new FinalSource(database);
        }

        @Bean
        DataSource derived(DataSource pool) {
            HikariDataSource derived =
                    (HikariDataSource) DataSourceBuilder.derivedFrom(pool).build();
            derived.setMinimumIdle(0);
            return derived;
        }

        @Bean
        DataSource decorated(Database database) {
            return new Decorator(new FinalSource(database));
        }

        @Bean
        DataSource withField(Database database) {
            Router router = new RouterWithField();
            router.setTargetDataSources(Map.of("red", new FinalSource(database)));
            return router;
        }

        @Bean
        DataSource transactionAware(Database database) {
            return new TransactionAwareDataSourceProxy(new FinalSource(database));
        }

        @Bean
        @RefreshScope
        ThreadPoolTaskExecutor executor() {
            return new ThreadPoolTaskExecutor();
        }

        @Bean
        @RefreshScope
        SimpleAsyncTaskScheduler scheduler() {
            return new SimpleAsyncTaskScheduler();
        }

        @Bean
        ConcurrentMapCacheManager caches() {
            return new ConcurrentMapCacheManager();
        }

        @Bean
        Injected injected(
                HikariDataSource pool,
                Router router,
                Labelled labelled,
                ThreadPoolTaskExecutor executor,
                SimpleAsyncTaskScheduler scheduler,
                ConcurrentMapCacheManager caches) {
            return new Injected(pool, router, labelled, executor, scheduler, caches);
        }
    }

    static class FinalClassInjected {

        @Bean
        FinalSource source(Database database) {
            return new FinalSource(database);
        }

        @Bean
        String report(FinalSource source) {
            return source.label();
        }
    }

    static class UnsuitableClassRefreshed {

        @Bean
        @RefreshScope
        DriverManagerDataSource source(Database database) {
            return new FinalSource(database);
        }
    }

    InjectionByClassIT() {
        new JdbcTemplate(injected.pool()).execute("create table note (text text)");
    }

    /** Only an instance of the second factory bean reveals the class of its product. */
    record Mappers(SqlSessionFactory sessions, Duration narrower) {

        @Bean
        static SqlSessionFactoryBean sessions(DataSource dataSource) {
            SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
            factory.setDataSource(dataSource);
            return factory;
        }

        @Bean
        static FactoryBean<TemporalAmount> amount() {
            return new FactoryBean<>() {
                @Override
                public TemporalAmount getObject() {
                    return Duration.ZERO;
                }

                @Override
                public Class<?> getObjectType() {
                    return Duration.class;
                }
            };
        }
    }

    @Test
    void staticFactoryBeanGetsAParticipatingDataSource() {
        try (ConfigurableApplicationContext own = start(Mappers.class)) {
            assertThat(own.getBean(Mappers.class)
                            .sessions()
                            .getConfiguration()
                            .getEnvironment()
                            .getDataSource())
                    .isSameAs(own.getBean(DataSource.class));
        }
    }

    private ConfigurableApplicationContext start(Class<?> beans) {
        return new SpringApplicationBuilder(beans, PooledService.Application.class)
                .web(WebApplicationType.NONE)
                .initializers(created -> created.getBeanFactory().registerSingleton("database", database))
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=bank",
                        "--spring.autoconfigure.exclude=" + RunningNotes.RESILIENCE4J,
                        "--spring.cloud.refresh.enabled=true",
                        "--main.pool.pool-name=main",
                        "--concordat.coordinator.urls=" + coordinator.url());
    }

    @AfterAll
    void stop() {
        context.close();
        coordinator.close();
    }

    private void abortAfter(ThrowingCallable work) {
        assertThatThrownBy(
                        () -> context.getBean(GlobalTransactionTemplate.class).execute(transaction -> {
                            assertThatCode(work).doesNotThrowAnyException();
                            throw new IllegalStateException("sold out");
                        }))
                .hasMessage("sold out");
    }

    private List<String> takeNotes() {
        return new JdbcTemplate(injected.pool())
                .query("delete from note returning text", (row, number) -> row.getString(1));
    }

    private static void write(DataSource source, String text) {
        new TransactionTemplate(new JdbcTransactionManager(source))
                .executeWithoutResult(status -> new JdbcTemplate(source).update("insert into note values (?)", text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool", "refreshed", "router", "finalSource", "transactionAware", "derived"})
    void connectionsParticipateBeforeAndAfterARefresh(String bean) {
        DataSource source = context.getBean(bean, DataSource.class);

        abortAfter(() -> write(source, "before"));
        context.getBean(ContextRefresher.class).refresh();
        abortAfter(() -> write(source, "after"));
        write(source, "local");

        assertThat(takeNotes()).containsExactly("local");
    }

    @Test
    void connectionFromAMethodOfTheClassParticipates() {
        abortAfter(() -> {
            try (Connection connection = injected.router().connectionOf("red")) {
                write(new SingleConnectionDataSource(connection, true), "red");
            }
        });

        assertThat(takeNotes()).isEmpty();
    }

    @Test
    void otherMethodsAndSpringBootsMetricsReachThePool() throws SQLException {
        var metadata = Objects.requireNonNull(
                context.getBean("hikariPoolDataSourceMetadataProvider", DataSourcePoolMetadataProvider.class)
                        .getDataSourcePoolMetadata(injected.pool()));

        try (Connection connection = injected.pool().getConnection()) {
            assertThat(injected.pool().getHikariPoolMXBean().getActiveConnections())
                    .isPositive();
            assertThat(metadata.getActive()).isPositive();
        }
        assertThat(injected.pool().unwrap(HikariDataSource.class)).isExactlyInstanceOf(HikariDataSource.class);
        assertThat(injected.pool().unwrap(DataSource.class)).isSameAs(injected.pool());
        assertThat(injected.labelled().label()).isEqualTo("final");
    }

    @Test
    void poolThatIsDerivedFromABeanIsAnOrdinaryPool() throws SQLException {
        HikariDataSource derived = context.getBean("derived", HikariDataSource.class);

        assertThat(PoolInternals.isPlainPool(derived.unwrap(HikariDataSource.class)))
                .isTrue();
    }

    /** Spring Boot does this for {@code spring.flyway.user}. */
    @Test
    void settingsCanBeDerivedThroughADecorator() throws SQLException {
        DataSource decorated = context.getBean("decorated", DataSource.class);
        DataSource unwrapped = decorated.unwrap(DataSource.class);

        abortAfter(() -> write(unwrapped, "unwrapped"));

        assertThat(takeNotes()).isEmpty();
        assertThat(DataSourceBuilder.derivedFrom(decorated)
                        .type(SimpleDriverDataSource.class)
                        .build()
                        .getUrl())
                .isEqualTo(database.url());
    }

    @Test
    void classWithAPublicFieldIsNotProxied() {
        assertThat(DataSourceUnwrapper.unwrap(context.getBean("withField", DataSource.class), RouterWithField.class))
                .hasFieldOrPropertyWithValue("tenant", "red");
    }

    @Test
    void refreshedExecutorPropagatesTheTransaction() {
        abortAfter(() -> assertThat(
                        injected.executor().submit(BranchScope::current).get())
                .isPresent());
    }

    @Test
    void injectionByAFinalClassFailsTheStartWithTheLineToChange(CapturedOutput output) {
        assertThatThrownBy(() -> start(FinalClassInjected.class).close()).hasMessageContaining("'source'");

        assertThat(output)
                .contains("FinalClassInjected.report", "from FinalSource to DataSource", "unwrap(FinalSource.class)");
    }

    @Test
    void scopedBeanThatCannotKeepItsClassFailsTheStart(CapturedOutput output) {
        assertThatThrownBy(() -> start(UnsuitableClassRefreshed.class).close()).hasMessageContaining("'source'");

        assertThat(output).contains("@Bean method of 'source' from DriverManagerDataSource to DataSource");
    }
}
