package dev.concordat.participant.statements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.benmanes.caffeine.jcache.spi.CaffeineCachingProvider;
import dev.concordat.participant.LastWriterWins;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.statements.Counters.Counter;
import dev.concordat.participant.statements.Goods.Bicycle;
import dev.concordat.participant.statements.Goods.Book;
import dev.concordat.participant.statements.Goods.Cached;
import dev.concordat.participant.statements.Goods.Delivery;
import dev.concordat.participant.statements.Goods.DeliveryId;
import dev.concordat.participant.statements.Goods.Place;
import dev.concordat.participant.statements.Goods.Shelf;
import dev.concordat.participant.statements.Goods.Stock;
import dev.concordat.participant.statements.Goods.Vehicle;
import dev.concordat.participant.statements.Goods.Visit;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.LockModeType;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.rowset.serial.SerialBlob;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.ObjectOptimisticLockingFailureException;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests the guard against lost updates with the mappings and caches of Hibernate. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class EntityUpdatesContract {

    private static final String SALE = "update stock set available = available - 1 where id = 1";

    private final StatementsService service;
    private final JdbcTemplate other;
    private final List<String> statements = new CopyOnWriteArrayList<>();
    private final EntityManagerFactory factory;
    private final EntityManager entities;
    private final TransactionTemplate local;

    /** Runs work under the annotation. */
    public static class Overwriter {
        @LastWriterWins
        public void run(Runnable work) {
            work.run();
        }
    }

    EntityUpdatesContract(StatementsService service) {
        this.service = service;
        this.other = service.plain("main");
        factory = unit(Map.of(
                "hibernate.hbm2ddl.auto", "create-only",
                "hibernate.cache.region.factory_class", "jcache",
                "hibernate.cache.default_cache_concurrency_strategy", "read-write",
                "hibernate.javax.cache.missing_cache_strategy", "create",
                "hibernate.javax.cache.cache_manager", new CaffeineCachingProvider().getCacheManager()));
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        local = new TransactionTemplate(service.initialize(new JpaTransactionManager(factory)));
        other.execute("create table reservation (stock int)");
        String reserve = "update stock set reserved = reserved + 1 where id = new.stock";
        other.execute(
                service.postgres
                        ? "create function reserve() returns trigger language plpgsql as 'begin " + reserve
                                + "; return null; end';"
                                + " create trigger reserve after insert on reservation for each row execute function reserve()"
                        : "create trigger reserve after insert on reservation for each row " + reserve);
        other.execute(
                service.postgres
                        ? "create function sell() returns int language sql as '" + SALE + " returning 1'"
                        : "create function sell() returns int deterministic begin " + SALE + "; return 1; end");
    }

    private EntityManagerFactory unit(Map<String, Object> settings) {
        return unit(settings, Goods.NAMES);
    }

    private EntityManagerFactory unit(Map<String, Object> settings, List<String> types) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(service.dataSource("main"));
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(types, List.of()));
        jpa.setJpaPropertyMap(settings);
        StatementInspector inspector = sql -> {
            statements.add(sql);
            return sql;
        };
        jpa.getJpaPropertyMap().put("hibernate.session_factory.statement_inspector", inspector);
        return Objects.requireNonNull(service.initialize(jpa).getObject());
    }

    @BeforeEach
    void createRows() throws Exception {
        Book book = new Book();
        book.picture = new SerialBlob(new byte[] {3});
        local.executeWithoutResult(status -> {
            for (int id = 1; id <= 3; id++) {
                Stock stock = new Stock();
                stock.id = id;
                entities.persist(stock);
            }
            Shelf second = new Shelf();
            second.place = new Place("b", new UUID(2, 2));
            Delivery delivery = new Delivery();
            delivery.source = second;
            Stream.of(book, new Bicycle(), new Shelf(), second, delivery, new Visit(), new Cached())
                    .forEach(entities::persist);
        });
        other.update("update product set currency = 'eur'");
        statements.clear();
    }

    @AfterEach
    void clear() {
        service.clear();
        other.update("update stock set substitute_id = null");
        Stream.of("stock", "book_review", "book", "product", "bicycle", "delivery", "shelf", "visit", "cached")
                .forEach(table -> other.update("delete from " + table));
        factory.getCache().evictAll();
    }

    @AfterAll
    void close() {
        factory.close();
        if (service.postgres) {
            other.execute("select lo_unlink(oid) from pg_largeobject_metadata");
        }
    }

    private void call(Runnable work) throws Exception {
        call(TestRules.CONVERSATION, work);
    }

    private void call(TransactionRules rules, Runnable work) throws Exception {
        call(rules, local, work);
    }

    private void call(TransactionRules rules, TransactionTemplate template, Runnable work) throws Exception {
        StatementsService.Caller caller = service.new Caller(rules);
        caller.call(() -> template.executeWithoutResult(status -> work.run()));
        caller.commit();
    }

    private void assertConflicts(Runnable work) {
        assertConflicts(TestRules.CONVERSATION, work);
    }

    private void assertConflicts(TransactionRules rules, Runnable work) {
        assertThatThrownBy(() -> call(rules, work))
                .isInstanceOf(ObjectOptimisticLockingFailureException.class)
                .hasStackTraceContaining("@LastWriterWins");
    }

    private Stock stock() {
        return entities.find(Stock.class, 1);
    }

    private void sellDuringAnotherSale() {
        Stock stock = stock();
        other.update(SALE);
        stock.available--;
    }

    private int value(String query) {
        return Objects.requireNonNull(other.queryForObject(query, Integer.class));
    }

    private int available() {
        return value("select available from stock where id = 1");
    }

    private long queries() {
        return statements.stream().filter(sql -> sql.startsWith("select")).count();
    }

    static Stream<TransactionRules> rules() {
        return Stream.of(TestRules.CONVERSATION, TestRules.EARLY_PREPARE, TestRules.SAGA);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void updateOfAChangedRowConflicts(TransactionRules rules) {
        assertConflicts(rules, this::sellDuringAnotherSale);

        assertThat(available()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "product set sold = 5",
                "product set amount = 7",
                "product set description = null",
                "product set label = '{\"text\": \"old\"}'",
                "product set grams = 5000",
                "book set pages = 5",
                "book_review set stars = 5"
            })
    void updateConflictsWithAChangeThatCommitsWhileItWaits(String change) throws Exception {
        try (Connection first = Objects.requireNonNull(other.getDataSource()).getConnection();
                Statement statement = first.createStatement()) {
            first.setAutoCommit(false);
            statement.executeUpdate("update " + change);
            Runnable commit = () -> assertThatCode(first::commit).doesNotThrowAnyException();
            assertThat(new Race(service).commitDuringWait(commit, () -> assertConflicts(this::changeBook)))
                    .isEmpty();
        }
    }

    private void changeBook() {
        Book book = entities.find(Book.class, 0);
        book.sold++;
        book.pages++;
        book.stars = book.pages;
    }

    @Test
    void unchangedRowOfAnyMappingIsUpdated() throws Exception {
        // PostgreSQL's driver changes its protocol after the fifth execution of a statement.
        for (int i = 0; i < 8; i++) {
            call(() -> {
                changeBook();
                entities.find(Book.class, 0).label.text += "er";
                entities.find(Vehicle.class, 0).trips++;
                entities.find(Delivery.class, new DeliveryId("t", 1)).stops++;
                stock().substitute = entities.getReference(Stock.class, 2);
                stock().available--;
            });
        }

        assertThat(value("select sold from product")).isEqualTo(8);
        assertThat(value("select trips from bicycle")).isEqualTo(8);
        assertThat(available()).isEqualTo(2);
    }

    static Stream<Arguments> counters() {
        return Stream.of(
                Arguments.of(new Counters.Typed(), "`order`"),
                Arguments.of(new Counters.Composed(), "composed"),
                Arguments.of(new Counters.JoinedByTable(), "joined_by_table"),
                Arguments.of(new Counters.SharedKey(), "shared_key"),
                Arguments.of(new Counters.DerivedKey(), "derived_key"));
    }

    @ParameterizedTest
    @MethodSource("counters")
    void furtherMappingConflictsOnlyWithAnotherWrite(Counter counter, String table) throws Exception {
        String name = service.postgres ? table.replace('`', '"') : table;
        List<String> types = List.of(counter.getClass().getName(), Counters.Holder.class.getName());
        try (EntityManagerFactory unit = unit(
                Map.of("hibernate.hbm2ddl.auto", "update", "hibernate.cache.use_second_level_cache", false), types)) {
            EntityManager counters = SharedEntityManagerCreator.createSharedEntityManager(unit);
            TransactionTemplate own = new TransactionTemplate(service.initialize(new JpaTransactionManager(unit)));
            Runnable hit =
                    () -> counters.createQuery("from " + counter.getClass().getName(), Counter.class)
                            .getSingleResult()
                            .hit();
            own.executeWithoutResult(status -> counters.persist(counter));

            call(TestRules.CONVERSATION, own, hit);
            assertThatThrownBy(() -> call(TestRules.CONVERSATION, own, () -> {
                        hit.run();
                        other.update("update " + name + " set hits = hits + 1");
                    }))
                    .isInstanceOf(ObjectOptimisticLockingFailureException.class);

            assertThat(value("select hits from " + name)).isEqualTo(2);
        }
    }

    @Test
    void inheritedColumnInATablePerClassConflicts() {
        assertConflicts(() -> {
            entities.find(Vehicle.class, 0).trips++;
            other.update("update bicycle set trips = 1");
        });
    }

    @Test
    void entityWithAnIdClassConflicts() {
        assertConflicts(() -> {
            entities.find(Delivery.class, new DeliveryId("t", 1)).stops++;
            other.update("update delivery set stops = 1");
        });
    }

    @Test
    void lockAfterAPlainReadDoesNotHideAConflict() {
        assertConflicts(() -> {
            sellDuringAnotherSale();
            entities.lock(stock(), LockModeType.PESSIMISTIC_WRITE);
        });
    }

    @Test
    void refreshWithALockIsNoConflict() throws Exception {
        call(() -> {
            Stock stock = stock();
            other.update(SALE);
            entities.refresh(stock, LockModeType.PESSIMISTIC_WRITE);
            stock.available--;
        });

        assertThat(available()).isEqualTo(8);
    }

    @Test
    void changedAssociationConflicts() {
        assertConflicts(() -> {
            stock().substitute = entities.getReference(Stock.class, 2);
            other.update("update stock set substitute_id = 3 where id = 1");
        });
    }

    @Test
    void referenceIsDeletedWithoutAQuery() {
        try (EntityManagerFactory uncached = unit(Map.of("hibernate.cache.use_second_level_cache", false));
                EntityManager plain = uncached.createEntityManager()) {
            plain.getTransaction().begin();
            plain.remove(plain.getReference(Visit.class, 0));
            plain.getTransaction().commit();
        }

        assertThat(queries()).isZero();
        assertThat(value("select count(*) from visit")).isZero();
    }

    @Test
    void earlierInsertDoesNotHideAConflict() {
        assertConflicts(() -> {
            sellDuringAnotherSale();
            StatementsService.add(service.jdbc, "history");
        });
    }

    @Test
    void dynamicUpdateConflictsOnlyInItsOwnColumns() throws Exception {
        Runnable fill = () ->
                entities.createQuery("from shelf", Shelf.class).getResultList().forEach(shelf -> shelf.filled++);
        call(() -> {
            fill.run();
            other.update("update shelf set cleaned = 1");
        });
        assertConflicts(() -> {
            fill.run();
            other.update("update shelf set filled = 7 where aisle = 'b'");
        });

        assertThat(value("select sum(filled + cleaned) from shelf")).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {SALE, "insert into reservation values (1)", "select sell()"})
    void ownStatementOrItsTriggerIsNoConflict(String sql) throws Exception {
        call(() -> {
            Stock stock = stock();
            service.jdbc.execute(sql);
            stock.available = 5;
        });

        assertThat(available()).isEqualTo(5);
    }

    @Test
    void valuesThatTheDatabaseHasRoundedAreNoConflict() throws Exception {
        call(() -> {
            Book book = new Book();
            book.id = 1;
            entities.persist(book);
            entities.flush();
            book.sold++;
            entities.find(Book.class, 0).created = book.created.plusSeconds(1);
            entities.flush();
            entities.find(Book.class, 0).sold++;
        });

        assertThat(value("select sum(sold) from product")).isEqualTo(2);
    }

    @Test
    void mergedEntityIsComparedAsTheMergeHasReadIt() throws Exception {
        Stock detached = new Stock();
        detached.id = 1;
        detached.available = 5;
        call(() -> entities.merge(detached));
        assertThat(available()).isEqualTo(5);

        assertConflicts(() -> {
            entities.merge(detached).available--;
            other.update(SALE);
        });
    }

    @Test
    void cachedEntityConflictsOnlyWithAnotherWrite() throws Exception {
        call(() -> {
            entities.find(Cached.class, 0).hits++;
            assertThat(queries()).as("queries for the cached entity").isZero();
        });
        factory.getCache().evictAll();
        assertConflicts(() -> {
            entities.find(Cached.class, 0).hits++;
            other.update("update cached set hits = hits + 1");
        });

        assertThat(value("select hits from cached")).isEqualTo(2);
    }

    @Test
    void cachedValueThatTheDatabaseHasRoundedIsNoConflict() throws Exception {
        call(() -> {
            Cached cached = entities.find(Cached.class, 0);
            StatementsService.add(service.jdbc, "history");
            cached.hits++;
        });

        assertThat(queries()).as("queries for the cached entity").isZero();
        assertThat(value("select hits from cached")).isOne();
    }

    @Test
    void cachedEntityCountsAsRead() throws Exception {
        StatementsService.Caller first = service.new Caller();
        first.call(() -> service.jdbc.update("update cached set hits = hits + 1"));

        Race.assertRefused(new Race(service)
                .commitDuringWait(first::commitAlone, () -> call(() -> entities.find(Cached.class, 0).hits++)));

        assertThat(queries()).as("queries for the cached entity").isZero();
    }

    @Test
    void cachedEntityConflictsWithAnEarlierCommit() {
        assumeTrue(service.postgres, "InnoDB does not reveal when a row was written");

        assertConflicts(() -> {
            entities.find(Cached.class, 0).hits++;
            other.update("update cached set hits = hits + 1");
        });

        assertThat(queries()).as("queries for the cached entity").isZero();
    }

    @Test
    void lockingQueryThatKeepsALoadedEntityDoesNotHideAConflict() {
        assertConflicts(() -> {
            Stock stock = stock();
            other.update(SALE);
            entities.createNativeQuery("select * from stock where id = 1 for update", Stock.class)
                    .getResultList();
            stock.available--;
        });
    }

    @Test
    void entityThatIsFetchedWithALockedOneConflicts() {
        assumeTrue(service.postgres, "MariaDB locks all tables of a join");
        other.update("update stock set substitute_id = 1 where id = 2");

        assertConflicts(() -> {
            Stock locked = entities.createQuery("from stock s left join fetch s.substitute where s.id = 2", Stock.class)
                    .setLockMode(LockModeType.PESSIMISTIC_WRITE)
                    .getSingleResult();
            other.update(SALE);
            Objects.requireNonNull(locked.substitute).available--;
        });
    }

    @Test
    void entityFromAQueryWithExpressionsIsUpdated() throws Exception {
        String query = "select id, available + 1 as available, reserved, substitute_id from stock where id = 1";

        call(() -> ((Stock) entities.createNativeQuery(query, Stock.class).getSingleResult()).reserved++);

        assertThat(available()).isEqualTo(11);
    }

    @Test
    void annotatedMethodOrEntityOverwrites() throws Exception {
        Overwriter overwriter = service.initialize(new Overwriter());
        call(() -> {
            overwriter.run(this::sellDuringAnotherSale);
            entities.find(Visit.class, 0).page = 1;
            other.update("update visit set page = 2");
        });

        assertThat(available()).isEqualTo(9);
        assertThat(value("select page from visit")).isEqualTo(1);
    }
}
