package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import dev.concordat.participant.hibernate.CacheIntegrator;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Letter;
import dev.concordat.participant.testapp.Letters;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.jpa.EntityManagerFactoryBuilder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests that Hibernate's second-level cache holds no data of a branch before its outcome, and no stale data afterwards.
 */
@Tag("slow")
class SecondLevelCacheIT {

    private static final Duration WAIT_LIMIT = Duration.ofSeconds(20);
    private static final String JPA = "spring.jpa.properties.";

    private static StubCoordinator coordinator;
    private static RunningNotes app;

    @BeforeAll
    static void start() {
        coordinator = new StubCoordinator();
        app = RunningNotes.start(
                "app",
                coordinator,
                "concordat.one-phase-commit=true",
                JPA + "jakarta.persistence.sharedCache.mode=ALL",
                JPA + "hibernate.cache.use_second_level_cache=true",
                JPA + "hibernate.cache.use_query_cache=true",
                JPA + "hibernate.cache.default_cache_concurrency_strategy=read-write",
                JPA + "hibernate.cache.region.factory_class=jcache",
                JPA + "hibernate.javax.cache.provider=com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider",
                JPA + "hibernate.javax.cache.missing_cache_strategy=create");
    }

    @AfterAll
    static void stop() {
        app.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        app.clear();
        app.execute("truncate letter");
        app.bean(EntityManagerFactory.class).getCache().evictAll();
    }

    private static String text(long id) {
        return app.bean(Letters.class).findById(id).map(Letter::getText).orElse("none");
    }

    private static boolean isCached(long id) {
        return app.bean(EntityManagerFactory.class).getCache().contains(Letter.class, id);
    }

    private static void write(Prepare prepare, long id, String text) {
        TransactionTemplate local = app.bean(TransactionTemplate.class);
        Letters letters = app.bean(Letters.class);
        inTwoPhases(
                prepare,
                () -> local.executeWithoutResult(status -> letters.findById(id)
                        .ifPresentOrElse(found -> found.setText(text), () -> letters.save(new Letter(id, text)))));
    }

    /** Reading the id rules out a one-phase commit. */
    private static void inTwoPhases(Prepare prepare, Runnable work) {
        app.bean(GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS.withPrepare(prepare), transaction -> {
                    work.run();
                    return Objects.requireNonNull(transaction).id();
                });
    }

    private void order(String order) {
        String[] gid = app.prepared().get(0).split(":", -1);
        assertThat(app.client().order(order, gid[2], gid[3])).contains("\"done\"");
    }

    private static void givenCachedRow() {
        app.bean(Letters.class).saveAndFlush(new Letter(1, "old"));
        assertThat(text(1)).isEqualTo("old");
        assertThat(isCached(1)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void preparedChangesAreInvisibleAndLeaveNoTraceAfterAnAbort(Prepare prepare) {
        givenCachedRow();

        write(prepare, 1, "new");
        assertThat(text(1)).isEqualTo("old");
        order("abort");

        await().atMost(WAIT_LIMIT).until(() -> text(1).equals("old"));
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void valueReadBeforeTheCommitIsNotServedAfterIt(Prepare prepare) {
        givenCachedRow();

        write(prepare, 1, "new");
        assertThat(text(1)).isEqualTo("old");
        order("commit");

        await().atMost(WAIT_LIMIT).until(() -> text(1).equals("new"));
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void newEntityIsVisibleAfterTheCommit(Prepare prepare) {
        write(prepare, 1, "new");
        assertThat(text(1)).isEqualTo("none");
        order("commit");

        await().atMost(WAIT_LIMIT).until(() -> text(1).equals("new"));
    }

    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "ON_RETURN"})
    void registeredFactoryThatIsNotABeanHidesPreparedChanges(Prepare prepare) {
        LocalContainerEntityManagerFactoryBean builder = app.bean(EntityManagerFactoryBuilder.class)
                .dataSource(app.bean(DataSource.class))
                .packages(Letter.class)
                // The factory closes its cache manager, so it needs its own.
                .properties(
                        Map.of("hibernate.javax.cache.cache_manager", new CaffeineCachingProvider().getCacheManager()))
                .build();
        builder.afterPropertiesSet();
        try (EntityManagerFactory factory = builder.getNativeEntityManagerFactory()) {
            CacheIntegrator.register(factory.unwrap(SessionFactoryImplementor.class));
            factory.runInTransaction(entities -> entities.persist(new Letter(1, "old")));
            assertThat(factory.getCache().contains(Letter.class, 1L)).isTrue();
            EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(factory);
            TransactionTemplate local = new TransactionTemplate(new JpaTransactionManager(factory));

            inTwoPhases(
                    prepare,
                    () -> local.executeWithoutResult(
                            status -> shared.find(Letter.class, 1L).setText("new")));

            assertThat(shared.find(Letter.class, 1L).getText()).isEqualTo("old");
            order("commit");
            await().atMost(WAIT_LIMIT)
                    .until(() -> shared.find(Letter.class, 1L).getText().equals("new"));
        }
    }

    @Test
    void cacheIsUnaffectedOutsideAGlobalTransaction() {
        givenCachedRow();
        TransactionTemplate local = app.bean(TransactionTemplate.class);

        local.executeWithoutResult(
                status -> app.bean(Letters.class).findById(1L).orElseThrow().setText("new"));

        assertThat(isCached(1)).isTrue();
        assertThat(text(1)).isEqualTo("new");
    }

    @Test
    void onePhaseCommitIsVisibleImmediatelyAndCachedAgain() throws Exception {
        givenCachedRow();

        app.bean(Journeys.class)
                .runInBoth(
                        () -> app.bean(Letters.class).findById(1L).orElseThrow().setText("new"));

        assertThat(app.prepared()).isEmpty();
        assertThat(text(1)).isEqualTo("new");
        Statistics statistics = app.bean(EntityManagerFactory.class)
                .unwrap(SessionFactory.class)
                .getStatistics();
        statistics.setStatisticsEnabled(true);
        await().atMost(WAIT_LIMIT).until(() -> text(1).equals("new") && statistics.getSecondLevelCacheHitCount() > 0);
    }
}
