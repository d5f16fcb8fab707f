package dev.concordat.verification.boot35.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostCommitUpdateEventListener;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.ObjectOptimisticLockingFailureException;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Tests the starter's listeners with the events and the metamodel of Hibernate 6. */
@SpringBootTest(
        properties = {
            "concordat.await-completion=10s",
            "dubbo.enabled=false",
            "spring.cloud.compatibility-verifier.enabled=false",
            "spring.flyway.enabled=false",
            "spring.grpc.server.enabled=false",
            "spring.jpa.hibernate.ddl-auto=update"
        })
@ConcordatTest
@DirtiesContext
@Tag("slow")
class LostUpdatesTest {

    @AutoClose
    private static final LocalPostgres SERVER = LocalPostgres.start();

    private static final Database DATABASE = SERVER.createDatabase();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private JdbcTemplate jdbc;

    @Autowired
    private Shop shop;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", DATABASE::url);
        registry.add("spring.datasource.username", DATABASE::user);
        registry.add("spring.datasource.password", DATABASE::password);
    }

    @BeforeEach
    void restock() {
        jdbc.update("delete from stock; insert into stock (id, available) values (1, 10)");
        shop.afterRead(() -> {});
    }

    @Test
    void updateOfAChangedRowConflictsAndItsRetryCommits() throws Exception {
        JdbcTemplate other =
                new JdbcTemplate(new DriverManagerDataSource(DATABASE.url(), DATABASE.user(), DATABASE.password()));
        shop.afterRead(() -> other.update("update stock set available = available - 1"));

        assertThatThrownBy(this::buy).hasCauseInstanceOf(ObjectOptimisticLockingFailureException.class);
        shop.afterRead(() -> {});
        buy().commit();

        assertThat(jdbc.queryForObject("select available from stock", Integer.class))
                .isEqualTo(8);
    }

    @Test
    void postCommitListenerFollowsTheOutcome(@Autowired EntityManager entities) throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        entities.getEntityManagerFactory()
                .unwrap(SessionFactoryImplementor.class)
                .getEventEngine()
                .getListenerRegistry()
                .appendListeners(EventType.POST_COMMIT_UPDATE, new Recorder(events));

        buy().abort();
        buy().commit();

        await().untilAsserted(() -> assertThat(events).containsExactlyInAnyOrder("failed", "committed"));
    }

    private CallerTransaction buy() throws Exception {
        CallerTransaction transaction = concordat.begin();
        transaction.mvc().perform(post("/sales"));
        return transaction;
    }

    private record Recorder(List<String> events) implements PostCommitUpdateEventListener {
        @Override
        public void onPostUpdate(PostUpdateEvent event) {
            events.add("committed");
        }

        @Override
        public void onPostUpdateCommitFailed(PostUpdateEvent event) {
            events.add("failed");
        }

        @Override
        public boolean requiresPostCommitHandling(EntityPersister persister) {
            return true;
        }
    }

    @Entity(name = "stock")
    static class Stock {
        @Id
        int id;

        int available;
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @RestController
    static class Shop {
        private final EntityManager entities;
        private Runnable afterRead = () -> {};

        Shop(EntityManager entities) {
            this.entities = entities;
        }

        void afterRead(Runnable step) {
            afterRead = step;
        }

        @PostMapping("/sales")
        @Transactional
        public void sell() {
            entities.find(Stock.class, 1).available--;
            afterRead.run();
        }
    }
}
