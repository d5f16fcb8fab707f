package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostCommitInsertEventListener;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.search.mapper.orm.Search;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that what Hibernate runs at its own commit follows the global outcome, or is rejected. */
@Tag("slow")
class JpaCommitHooksIT extends ShopFixture {

    private static final String STRATEGY = "hibernate.search.coordination.strategy";

    @Autowired
    private AutowireCapableBeanFactory beans;

    @Test
    void postCommitListenersFollowTheOutcome() {
        List<String> events = new CopyOnWriteArrayList<>();
        try (EntityManagerFactory factory = unit(Map.of("hibernate.search.enabled", false))) {
            factory.unwrap(SessionFactoryImplementor.class)
                    .getEventEngine()
                    .getListenerRegistry()
                    .appendListeners(EventType.POST_COMMIT_INSERT, new Recorder(events), new PlainRecorder(events));

            abort(() -> insert(factory, aborted));
            await().atMost(LIMIT).untilAsserted(() -> assertThat(events).containsExactly("failed", "ended"));
            events.clear();
            commit(() -> {
                insert(factory, committed);
                assertThat(events).isEmpty();
            });
            await().atMost(LIMIT).untilAsserted(() -> assertThat(events).containsExactly("committed", "ended"));
            events.clear();
            insert(factory, "local " + committed);
            assertThat(events).containsExactly("committed", "ended");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void directIndexingIsRejectedOnlyInABranch(boolean envers) {
        try (EntityManagerFactory factory = unit(Map.of("hibernate.integration.envers.enabled", envers))) {
            assertThatThrownBy(() -> commit(() -> insert(factory, aborted)))
                    .hasStackTraceContaining(STRATEGY + "=outbox-polling");
            insert(factory, committed);

            assertOnlyCommitted("select id from article");
            await().atMost(LIMIT).untilAsserted(() -> assertThat(hits(factory)).containsExactly(committed));
        }
    }

    @Test
    void changeThatAFilterExcludesFromTheIndexCommits() {
        try (EntityManagerFactory factory = unit(Map.of())) {
            insert(factory, committed);

            commit(() -> write(factory, entities -> {
                Search.session(entities.unwrap(Session.class))
                        .indexingPlanFilter(filter -> filter.exclude(Article.class));
                entities.find(Article.class, committed).note = "read";
            }));

            assertOnlyCommitted("select id from article where note = 'read'");
        }
    }

    @Test
    void outboxPollingIndexesOnlyWhatCommits() {
        try (EntityManagerFactory factory = unit(Map.of(STRATEGY, "outbox-polling"))) {
            assertParticipates("select id from article", id -> insert(factory, id));

            await().atMost(LIMIT).untilAsserted(() -> assertThat(hits(factory)).containsExactly(committed));
        }
    }

    private EntityManagerFactory unit(Map<String, Object> settings) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(dataSource);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Article.class.getName()));
        jpa.setJpaPropertyMap(Map.of(
                "hibernate.hbm2ddl.auto", "update",
                "hibernate.integration.envers.enabled", false,
                "hibernate.search.backend.directory.type", "local-heap"));
        jpa.setJpaPropertyMap(settings);
        beans.initializeBean(jpa, "unit");
        return Objects.requireNonNull(jpa.getObject());
    }

    private void insert(EntityManagerFactory factory, String id) {
        write(factory, entities -> entities.persist(new Article(id, 1)));
    }

    private void write(EntityManagerFactory factory, Consumer<EntityManager> work) {
        JpaTransactionManager manager = new JpaTransactionManager(factory);
        beans.initializeBean(manager, "manager");
        new TransactionTemplate(manager)
                .executeWithoutResult(
                        status -> work.accept(SharedEntityManagerCreator.createSharedEntityManager(factory)));
    }

    private static List<String> hits(EntityManagerFactory factory) {
        try (EntityManager entities = factory.createEntityManager()) {
            return Search.session(entities)
                    .search(Article.class)
                    .select(fields -> fields.id(String.class))
                    .where(predicates -> predicates.matchAll())
                    .fetchAllHits();
        }
    }

    private record Recorder(List<String> events) implements PostCommitInsertEventListener {
        @Override
        public void onPostInsert(PostInsertEvent event) {
            events.add("committed");
        }

        @Override
        public void onPostInsertCommitFailed(PostInsertEvent event) {
            events.add("failed");
        }

        @Override
        public boolean requiresPostCommitHandling(EntityPersister persister) {
            return true;
        }
    }

    private record PlainRecorder(List<String> events) implements PostInsertEventListener {
        @Override
        public void onPostInsert(PostInsertEvent event) {
            events.add("ended");
        }
    }
}
