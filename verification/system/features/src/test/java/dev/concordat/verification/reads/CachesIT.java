package dev.concordat.verification.reads;

import static dev.concordat.verification.reads.ReadingService.pool;
import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalPostgres;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.SharedCacheMode;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.One;
import org.apache.ibatis.annotations.Result;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.mapping.FetchType;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.mapper.MapperFactoryBean;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.JpaVendorAdapter;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.EclipseLinkJpaVendorAdapter;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the caches and the lazy loading of MyBatis, EclipseLink and Hibernate in consistent reads, and EclipseLink's cache in branches. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CachesIT {

    private final LocalPostgres postgres = InstalledPostgres.preferredIn(LocalPostgres::start);
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
    private final Database database = postgres.createDatabase();
    private ReadingService service;
    private SqlSessionFactory sessions;
    private Wallets wallets;

    /** Its nested selects bypass MyBatis' plugins. */
    @CacheNamespace
    interface Wallets {

        @Select("select balance from wallet")
        long balance();

        @Select("select 1 as id")
        @Result(property = "balance", column = "id", one = @One(select = "balance"))
        Owner owner();

        @Select("select 1 as id")
        @Result(property = "balance", column = "id", one = @One(select = "balance", fetchType = FetchType.LAZY))
        Owner lazyOwner();
    }

    /** Neither its factory nor its template is a bean. */
    @CacheNamespace
    interface Hidden {

        @Select("select balance from wallet")
        long balance();
    }

    /** A result of MyBatis. */
    public static class Owner implements Serializable {
        private static final long serialVersionUID = 1L;

        long balance;
    }

    /** Wraps the executor before the starter does, as the plugins of MyBatis-Plus do. */
    @Intercepts(@Signature(type = Executor.class, method = "commit", args = boolean.class))
    public static class OtherPlugin implements Interceptor {
        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            return invocation.proceed();
        }
    }

    @BeforeAll
    void start() {
        execute(
                database,
                "create table wallet (id int primary key, balance bigint)",
                "insert into wallet values (1, 0)");
        service = ReadingService.start("caches", coordinator.url(), context -> {
            context.registerBean(DataSource.class, () -> pool(database));
            context.registerBean(SqlSessionFactoryBean.class, () -> {
                SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
                factory.setDataSource(context.getBean(DataSource.class));
                factory.setPlugins(new OtherPlugin());
                return factory;
            });
            context.registerBean("template", SqlSessionTemplate.class, () -> hiddenSessions(context, Wallets.class));
            context.registerBean(
                    "factoryBean",
                    MapperFactoryBean.class,
                    () -> {
                        MapperFactoryBean<Wallets> mapper = new MapperFactoryBean<>(Wallets.class);
                        mapper.setSqlSessionTemplate(hiddenSessions(context, Wallets.class));
                        return mapper;
                    },
                    bean -> bean.setAttribute(FactoryBean.OBJECT_TYPE_ATTRIBUTE, Wallets.class));
            context.registerBean(
                    "mapper",
                    Hidden.class,
                    () -> hiddenSessions(context, Hidden.class).getMapper(Hidden.class));
            registerJpa(context, "shared", new EclipseLinkJpaVendorAdapter(), SharedCacheMode.UNSPECIFIED);
            registerJpa(context, "isolated", new EclipseLinkJpaVendorAdapter(), SharedCacheMode.NONE);
            registerJpa(context, "hibernate", new HibernateJpaVendorAdapter(), SharedCacheMode.NONE);
        });
        sessions = service.context().getBean(SqlSessionFactory.class);
        sessions.getConfiguration().addMapper(Wallets.class);
        wallets = new SqlSessionTemplate(sessions).getMapper(Wallets.class);
    }

    /** Returns a template whose factory is no bean. */
    private static SqlSessionTemplate hiddenSessions(GenericApplicationContext context, Class<?> mapper) {
        Configuration configuration = new Configuration(
                new Environment("hidden", new SpringManagedTransactionFactory(), context.getBean(DataSource.class)));
        configuration.addMapper(mapper);
        return new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(configuration));
    }

    private static void registerJpa(
            GenericApplicationContext context, String name, JpaVendorAdapter vendor, SharedCacheMode mode) {
        context.registerBean(name, LocalContainerEntityManagerFactoryBean.class, () -> {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setPersistenceUnitName(name);
            factory.setDataSource(context.getBean(DataSource.class));
            factory.setManagedTypes(PersistenceManagedTypes.of(Wallet.class.getName()));
            factory.setJpaVendorAdapter(vendor);
            factory.setSharedCacheMode(mode);
            factory.setJpaPropertyMap(
                    Map.of("eclipselink.weaving", "false", "hibernate.enable_lazy_load_no_trans", "true"));
            return factory;
        });
    }

    @AfterAll
    void stop() {
        service.close();
        coordinator.close();
        postgres.close();
    }

    @BeforeEach
    void reset() {
        setBalance(100);
        sessions.getConfiguration().getCache(Wallets.class.getName()).clear();
    }

    private void setBalance(long balance) {
        execute(database, "update wallet set balance = " + balance);
    }

    private long select(boolean nested) {
        return nested ? wallets.owner().balance : wallets.balance();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void myBatisCacheDoesNotServeARead(boolean nested) throws Exception {
        assertThat(wallets.balance()).isEqualTo(100);
        setBalance(7);

        assertThat(service.read(() -> select(nested))).isEqualTo(7);
        assertThat(wallets.balance()).as("the cached value").isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void myBatisCacheDoesNotStoreARead(boolean nested) throws Exception {
        assertThat(service.read(() -> {
                    setBalance(7);
                    return select(nested);
                }))
                .isEqualTo(100);

        assertThat(select(nested)).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"template", "factoryBean"})
    void myBatisCacheOfAFactoryThatIsNoBeanNeitherStoresNorServesARead(String name) throws Exception {
        Object bean = service.context().getBean(name);
        Wallets mapper = bean instanceof SqlSession template ? template.getMapper(Wallets.class) : (Wallets) bean;

        assertThat(service.read(() -> {
                    setBalance(7);
                    return mapper.balance();
                }))
                .isEqualTo(100);
        assertThat(mapper.balance()).isEqualTo(7);
        setBalance(8);
        assertThat(service.read(mapper::balance)).isEqualTo(8);
    }

    @Test
    void cachingMapperWhoseFactoryNoBeanExposesFailsTheRead() {
        Hidden mapper = service.context().getBean(Hidden.class);
        assertThat(mapper.balance()).isEqualTo(100);

        assertThatThrownBy(() -> service.read(mapper::balance)).hasMessageContainingAll("Hidden", "SqlSessionFactory");
    }

    @Test
    void myBatisSessionThatSpansAReadSharesNoRowsWithIt() throws Exception {
        try (SqlSession session = sessions.openSession()) {
            Wallets mapper = session.getMapper(Wallets.class);
            long before = mapper.balance();
            setBalance(7);
            long during = service.read(() -> {
                setBalance(8);
                return mapper.balance();
            });

            assertThat(List.of(before, during, mapper.balance())).containsExactly(100L, 7L, 8L);
        }
    }

    @Test
    void lazyAssociationThatCanStillLoadFailsTheRead() {
        assertThatThrownBy(() -> service.read(wallets::lazyOwner)).hasMessageContaining("a lazy");
        assertThatThrownBy(() ->
                        service.read(() -> withJpa("hibernate", entities -> entities.getReference(Wallet.class, 1))))
                .hasMessageContaining("a lazy");
    }

    @Test
    void eclipseLinkWithItsSharedCacheFailsTheRead() {
        assertThat(find("shared")).isEqualTo(100);

        assertThatThrownBy(() -> service.read(() -> find("shared")))
                .hasMessageContainingAll("Wallet", "shared-cache-mode");
    }

    @Test
    void eclipseLinkWithoutItsSharedCacheReadsTheSnapshot() throws Exception {
        assertThat(service.read(() -> {
                            setBalance(7);
                            return withJpa("isolated", entities -> entities.find(Wallet.class, 1));
                        })
                        .balance)
                .isEqualTo(100);
        assertThat(find("isolated")).isEqualTo(7);
    }

    @Test
    void eclipseLinkWithItsSharedCacheRejectsTheWriteOfABranch() {
        assertThatThrownBy(() -> inGlobalTransaction(() -> withdraw("shared")))
                .hasStackTraceContaining("@Cacheable(false)");
        assertThat(find("shared")).isEqualTo(100);

        withdraw("shared");
        assertThat(find("shared")).as("after a local transaction").isEqualTo(99);
        service.context()
                .getBean("shared", EntityManagerFactory.class)
                .getCache()
                .evictAll();
    }

    @Test
    void eclipseLinkWithoutItsSharedCacheWritesInABranch() {
        inGlobalTransaction(() -> withdraw("isolated"));

        assertThat(find("isolated")).isEqualTo(99);
    }

    private void inGlobalTransaction(Runnable work) {
        service.context().getBean(GlobalTransactionTemplate.class).execute(transaction -> {
            work.run();
            return true;
        });
    }

    private void withdraw(String unit) {
        EntityManagerFactory factory = service.context().getBean(unit, EntityManagerFactory.class);
        JpaTransactionManager manager = new JpaTransactionManager(factory);
        service.context().getAutowireCapableBeanFactory().initializeBean(manager, "manager");
        new TransactionTemplate(manager).executeWithoutResult(status -> {
            SharedEntityManagerCreator.createSharedEntityManager(factory).find(Wallet.class, 1).balance--;
        });
    }

    private long find(String unit) {
        return withJpa(unit, entities -> entities.find(Wallet.class, 1).balance);
    }

    private <T> T withJpa(String unit, Function<EntityManager, T> work) {
        try (EntityManager entities =
                service.context().getBean(unit, EntityManagerFactory.class).createEntityManager()) {
            return work.apply(entities);
        }
    }
}
