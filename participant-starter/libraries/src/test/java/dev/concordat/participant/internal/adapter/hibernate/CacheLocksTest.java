package dev.concordat.participant.internal.adapter.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tests that data changed by a branch is read from the database between the end of its local transaction and its
 * outcome.
 */
@Tag("slow")
class CacheLocksTest {

    private static final String NOTES = Note.class.getName();
    private static final String TAGS = NOTES + ".tags";

    private final SessionFactory factory = factory(true);

    @Entity
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Note {

        @Id
        long id;

        String text = "";

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();

        protected Note() {}

        Note(long id, String tag) {
            this.id = id;
            tags.add(tag);
        }
    }

    private static SessionFactory factory(boolean queries) {
        SessionFactory built = new Configuration()
                .addAnnotatedClass(Note.class)
                .setProperty("hibernate.connection.url", "jdbc:h2:mem:")
                .setProperty("hibernate.connection.pool_size", "1")
                .setProperty("hibernate.hbm2ddl.auto", "create")
                .setProperty("hibernate.generate_statistics", "true")
                .setProperty("hibernate.cache.use_second_level_cache", "true")
                .setProperty("hibernate.cache.use_query_cache", String.valueOf(queries))
                .setProperty("hibernate.cache.region.factory_class", "jcache")
                .setProperty(
                        "hibernate.javax.cache.provider",
                        "com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider")
                .setProperty("hibernate.javax.cache.missing_cache_strategy", "create")
                .buildSessionFactory();
        new SessionFactoryPostProcessor(Set.of()).postProcessAfterInitialization(built, "sessionFactory");
        return built;
    }

    @AfterEach
    void close() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.clearSynchronization();
        }
        Set.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())
                .forEach(TransactionSynchronizationManager::unbindResource);
        factory.close();
    }

    private void local(Consumer<Session> work) {
        factory.inTransaction(work);
    }

    /** Runs a local transaction as a branch, up to the point where it waits for its outcome. */
    private List<TransactionSynchronization> inBranch(Consumer<Session> work) {
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("app"), false),
                Duration.ofMinutes(1),
                System::nanoTime);
        BranchScope.Binding binding = scope.bind();
        TransactionSynchronizationManager.initSynchronization();
        try {
            local(work);
            return TransactionSynchronizationManager.getSynchronizations();
        } finally {
            TransactionSynchronizationManager.clearSynchronization();
            binding.close();
        }
    }

    private static void end(List<TransactionSynchronization> branch) {
        branch.forEach(each -> each.afterCompletion(TransactionSynchronization.STATUS_ROLLED_BACK));
    }

    /** Returns whether the second of two reads is served from the cache. */
    private boolean isCached(String region) {
        long before = 0;
        for (int reader = 0; reader < 2; reader++) {
            before = hits(region);
            local(session -> Hibernate.initialize(session.find(Note.class, 1L).tags));
        }
        return hits(region) > before;
    }

    private long hits(String region) {
        return factory.getStatistics().getDomainDataRegionStatistics(region).getHitCount();
    }

    private void givenStoredNote() {
        local(session -> session.persist(new Note(1, "old")));
        assertThat(isCached(NOTES)).isTrue();
        assertThat(isCached(TAGS)).isTrue();
    }

    @Test
    void newEntityIsNotCachedBeforeTheOutcome() {
        List<TransactionSynchronization> branch = inBranch(session -> session.persist(new Note(1, "new")));

        assertThat(isCached(NOTES)).isFalse();
        assertThat(isCached(TAGS)).isFalse();
        end(branch);
        assertThat(isCached(NOTES)).isTrue();
        assertThat(isCached(TAGS)).isTrue();
    }

    @Test
    void repeatedlyChangedEntityIsNotCachedBeforeTheOutcome() {
        givenStoredNote();
        List<TransactionSynchronization> branch = inBranch(session -> {
            Note note = session.find(Note.class, 1L);
            note.text = "once";
            session.flush();
            note.text = "twice";
        });

        assertThat(isCached(NOTES)).isFalse();
        assertThat(isCached(TAGS)).as("unchanged").isTrue();
        end(branch);
        assertThat(isCached(NOTES)).isTrue();
    }

    @Test
    void deletedEntityIsNotCachedBeforeTheOutcome() {
        givenStoredNote();
        List<TransactionSynchronization> branch = inBranch(session -> session.remove(session.find(Note.class, 1L)));

        // Until its outcome, a branch's deletions are invisible to other transactions.
        local(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("insert into CacheLocksTest$Note (id, text) values (1, 'old')");
            }
        }));
        assertThat(isCached(NOTES)).isFalse();
        assertThat(isCached(TAGS)).isFalse();
        end(branch);
        assertThat(isCached(NOTES)).isTrue();
        assertThat(isCached(TAGS)).isTrue();
    }

    @Test
    void aChangedCollectionIsNotCachedBeforeTheOutcome() {
        givenStoredNote();
        List<TransactionSynchronization> branch =
                inBranch(session -> session.find(Note.class, 1L).tags.add("new"));

        assertThat(isCached(TAGS)).isFalse();
        end(branch);
        assertThat(isCached(TAGS)).isTrue();
    }

    @Test
    void aCollectionThatWasReplacedIsNotCachedBeforeTheOutcome() {
        givenStoredNote();
        List<TransactionSynchronization> branch =
                inBranch(session -> session.find(Note.class, 1L).tags = new HashSet<>());

        assertThat(isCached(TAGS)).isFalse();
        end(branch);
        assertThat(isCached(TAGS)).isTrue();
    }

    @Test
    void queriesAreExecutedAgainAfterTheCommit() {
        givenStoredNote();
        List<TransactionSynchronization> branch = inBranch(session -> session.find(Note.class, 1L).text = "new");
        query();
        assertThat(queryIsCached()).isTrue();

        branch.forEach(TransactionSynchronization::afterCommit);

        assertThat(queryIsCached()).isFalse();
        assertThat(queryIsCached()).isTrue();
    }

    private boolean queryIsCached() {
        long before = factory.getStatistics().getQueryCacheHitCount();
        query();
        return factory.getStatistics().getQueryCacheHitCount() > before;
    }

    private void query() {
        local(session -> session.createQuery("select text from CacheLocksTest$Note", String.class)
                .setCacheable(true)
                .list());
    }

    @Test
    void outcomeReleasesTheLocksWithoutAQueryCache() {
        try (SessionFactory plain = factory(false)) {
            List<TransactionSynchronization> branch =
                    inBranch(session -> plain.inTransaction(other -> other.persist(new Note(1, "new"))));

            end(branch);

            plain.inTransaction(session -> session.find(Note.class, 1L));
            plain.inTransaction(session -> session.find(Note.class, 1L));
            assertThat(plain.getStatistics().getSecondLevelCacheHitCount()).isOne();
        }
    }

    @Test
    void cacheIsUnaffectedOutsideAGlobalTransaction() {
        givenStoredNote();
        TransactionSynchronizationManager.initSynchronization();
        long before = hits(NOTES);

        local(session -> session.find(Note.class, 1L).text = "new");
        local(session -> session.find(Note.class, 1L));

        assertThat(TransactionSynchronizationManager.getSynchronizations()).isEmpty();
        assertThat(hits(NOTES)).isEqualTo(before + 2);
    }

    @Test
    void suspendedTransactionKeepsItsLocksApartFromTheInnerOne() {
        local(session -> session.persist(new Note(2, "other")));
        givenStoredNote();
        List<TransactionSynchronization> outer = inBranch(session -> session.find(Note.class, 1L).text = "outer");
        outer.forEach(TransactionSynchronization::suspend);
        List<TransactionSynchronization> inner = inBranch(session -> session.find(Note.class, 2L).text = "inner");
        end(inner);
        outer.forEach(TransactionSynchronization::resume);

        assertThat(isCached(NOTES)).isFalse();
        assertThat(TransactionSynchronizationManager.getResourceMap()).hasSize(1);
        end(outer);
        assertThat(isCached(NOTES)).isTrue();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }
}
