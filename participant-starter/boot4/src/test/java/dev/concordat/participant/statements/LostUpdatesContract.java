package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.Race.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.PlainRequest;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.ObjectOptimisticLockingFailureException;
import org.springframework.orm.jpa.vendor.EclipseLinkJpaVendorAdapter;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the same programs in each data-access library, with the starter and without it. The second request always begins after the first
 * call has returned, so without the starter it reads that call's result.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LostUpdatesContract {

    private final StatementsService service;
    private final JdbcTemplate other;
    private final Race race;
    private final Map<Library, Shop> shops = new EnumMap<>(Library.class);
    private final Map<Library, Shop> controls = new EnumMap<>(Library.class);

    enum Library {
        JDBC_TEMPLATE,
        SPRING_DATA_JDBC,
        MYBATIS,
        JOOQ,
        HIBERNATE,
        ECLIPSELINK
    }

    /** Where the second request runs. */
    enum Role {
        CALLED_SERVICE,
        EARLY_PREPARE,
        SAGA,
        INITIATOR,
        TCC_TRY,
        TCC_HANDLER,
        PLAIN_TRANSACTION
    }

    LostUpdatesContract(StatementsService service) {
        this.service = service;
        this.other = service.plain("main");
        this.race = new Race(service);
        other.execute(
                "create table article (id int primary key, available int not null, version int not null default 1)");
        other.execute("create table review (article int, text varchar(9), primary key (article, text))");
        for (Library library : Library.values()) {
            shops.put(library, shop(library, service.dataSource("main"), service::initialize));
            controls.put(library, shop(library, service.mainPool, LostUpdatesContract::initializeWithoutStarter));
        }
    }

    private Shop shop(Library library, DataSource source, UnaryOperator<Object> initializer) {
        TransactionTemplate local =
                new TransactionTemplate((JdbcTransactionManager) initializer.apply(new JdbcTransactionManager(source)));
        return switch (library) {
            case JDBC_TEMPLATE -> new SqlShops.WithJdbcTemplate(new JdbcTemplate(source), local);
            case SPRING_DATA_JDBC -> new SpringDataShop(source, local);
            case MYBATIS -> SqlShops.WithMyBatis.of(source, local);
            case JOOQ -> SqlShops.WithJooq.of(source, local, service.postgres);
            case HIBERNATE -> new JpaShop(source, new HibernateJpaVendorAdapter(), false, initializer);
            case ECLIPSELINK -> new JpaShop(source, new EclipseLinkJpaVendorAdapter(), false, initializer);
        };
    }

    private static Object initializeWithoutStarter(Object bean) {
        return new DefaultListableBeanFactory().initializeBean(bean, "control");
    }

    @BeforeEach
    void restock() {
        other.update("delete from review");
        other.update("delete from article");
        other.update("insert into article (id, available) values (1, 10)");
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    @AfterAll
    void close() throws Exception {
        for (Shop shop : Stream.concat(shops.values().stream(), controls.values().stream())
                .toList()) {
            if (shop instanceof AutoCloseable resource) {
                resource.close();
            }
        }
    }

    private Shop shop(Library library) {
        return Objects.requireNonNull(shops.get(library));
    }

    /** Runs the first call, and returns the commit of its global transaction. */
    private Runnable firstCall(Shop shop, Consumer<Shop> program) throws Exception {
        StatementsService.Caller caller = service.new Caller();
        caller.call(() -> inLocalTransaction(shop, program));
        return caller::commitAlone;
    }

    private static void inLocalTransaction(Shop shop, Consumer<Shop> program) {
        shop.local().executeWithoutResult(status -> program.accept(shop));
    }

    private void run(Role role, Shop shop, Consumer<Shop> program) throws Exception {
        StatementsService.Work work = () -> inLocalTransaction(shop, program);
        switch (role) {
            case CALLED_SERVICE -> service.call(TestRules.CONVERSATION, work);
            case EARLY_PREPARE -> service.call(TestRules.EARLY_PREPARE, work);
            case SAGA -> service.call(TestRules.SAGA_CONVERSATION, work);
            case INITIATOR -> service.global(work);
            case TCC_TRY -> service.call(TestRules.CONVERSATION, () -> asTry(shop, program));
            case TCC_HANDLER -> asHandler(work);
            case PLAIN_TRANSACTION -> work.run();
        }
    }

    private static void asTry(Shop shop, Consumer<Shop> program) throws Exception {
        PlatformTransactionManager manager = Objects.requireNonNull(shop.local().getTransactionManager());
        TransactionStatus status =
                TccCalls.beginTry(() -> manager.getTransaction(TransactionDefinition.withDefaults()));
        try {
            asHandler(() -> program.accept(shop));
        } catch (Exception e) {
            manager.rollback(status);
            throw e;
        }
        manager.commit(status);
    }

    private static void asHandler(StatementsService.Work work) throws Exception {
        try (BranchScope.Binding running = TccCalls.bind(PooledService.newKey("1"))) {
            work.run();
        }
    }

    /** Returns what is left after both programs have run in sequence without the starter, and restocks. */
    private List<Integer> control(Library library, Consumer<Shop> first, Consumer<Shop> second) {
        Stream.of(first, second)
                .forEach(program -> inLocalTransaction(Objects.requireNonNull(controls.get(library)), program));
        List<Integer> left = available();
        restock();
        return left;
    }

    private List<Integer> available() {
        return other.query("select available from article", (row, number) -> row.getInt(1));
    }

    private static void writeBack(Shop shop) {
        shop.read().sell();
    }

    static Stream<Arguments> librariesAndRoles() {
        return Stream.of(Library.values())
                .flatMap(library -> Stream.of(Role.values()).map(role -> Arguments.of(library, role)));
    }

    @ParameterizedTest
    @MethodSource("librariesAndRoles")
    void writeBackThatWaitsForTheFirstCommitIsRefusedAndItsRetryCounts(Library library, Role role) throws Exception {
        Shop shop = shop(library);
        List<Integer> expected = control(library, LostUpdatesContract::writeBack, LostUpdatesContract::writeBack);

        Optional<Throwable> failure = race.commitDuringWait(
                firstCall(shop, LostUpdatesContract::writeBack), () -> run(role, shop, LostUpdatesContract::writeBack));

        assertRefused(failure);
        assertThat(available()).containsExactly(9);
        if (library == Library.HIBERNATE) {
            assertThat(failure).containsInstanceOf(ObjectOptimisticLockingFailureException.class);
        }
        run(role, shop, LostUpdatesContract::writeBack);
        assertThat(available()).isEqualTo(expected).containsExactly(8);
    }

    @ParameterizedTest
    @MethodSource("librariesAndRoles")
    void writeBackAfterTheFirstCommitIsRefused(Library library, Role role) throws Exception {
        Runnable commit = firstCall(shop(library), LostUpdatesContract::writeBack);

        Throwable failure = catchThrowable(() -> run(role, shop(library), shop -> {
            Shop.Sale sale = shop.read();
            Race.elsewhere(commit::run);
            sale.sell();
        }));

        assertRefused(Optional.ofNullable(failure));
        assertThat(available()).containsExactly(9);
    }

    @ParameterizedTest
    @EnumSource(names = {"JDBC_TEMPLATE", "SPRING_DATA_JDBC", "MYBATIS", "JOOQ"})
    void writeBackOfAPlainRequestWithoutATransactionIsRefused(Library library) throws Exception {
        Shop shop = shop(library);
        assertRefused(race.commitDuringWait(
                firstCall(shop, LostUpdatesContract::writeBack), () -> inPlainRequest(() -> writeBack(shop))));

        Runnable commit = firstCall(shop, LostUpdatesContract::writeBack);
        assertRefused(Optional.ofNullable(catchThrowable(() -> inPlainRequest(() -> {
            Shop.Sale sale = shop.read();
            Race.elsewhere(commit::run);
            sale.sell();
        }))));

        inPlainRequest(() -> writeBack(shop));
        assertThat(available()).containsExactly(7);
    }

    static void inPlainRequest(Runnable work) {
        try (BranchScope.Binding request = PlainRequest.begin()) {
            work.run();
        }
    }

    /** Spring Data JDBC deletes all lines of an aggregate, and inserts those that it has read. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void saveOfAnAggregateKeepsTheLineThatAnotherHasAdded(int lines) throws Exception {
        SpringDataShop shop = (SpringDataShop) shop(Library.SPRING_DATA_JDBC);
        for (int line = 0; line < lines; line++) {
            run(Role.CALLED_SERVICE, shop, any -> shop.addReview("old"));
        }
        StatementsService.Work second = () -> run(Role.CALLED_SERVICE, shop, any -> shop.addReview("second"));

        assertRefused(race.commitDuringWait(firstCall(shop, any -> shop.addReview("first")), second));

        second.run();
        assertThat(other.queryForList("select text from review", String.class))
                .hasSize(lines + 2)
                .contains("first", "second");
    }

    @ParameterizedTest
    @EnumSource
    void deleteOfARowThatLooksUnsoldIsRefused(Library library) throws Exception {
        Consumer<Shop> withdraw = shop -> {
            Shop.Sale sale = shop.read();
            if (sale.available() == 10) {
                sale.delete().run();
            }
        };
        List<Integer> expected = control(library, LostUpdatesContract::writeBack, withdraw);

        assertRefused(race.commitDuringWait(
                firstCall(shop(library), LostUpdatesContract::writeBack),
                () -> run(Role.CALLED_SERVICE, shop(library), withdraw)));

        assertThat(available()).isEqualTo(expected).containsExactly(9);
    }

    @ParameterizedTest
    @EnumSource
    void lockingReadWaitsAndCommits(Library library) throws Exception {
        assertBothCommit(library, shop -> shop.readWithLock().sell());
    }

    @ParameterizedTest
    @EnumSource
    void computedUpdateAfterAReadWaitsAndCommits(Library library) throws Exception {
        assertBothCommit(library, shop -> {
            shop.read();
            shop.sellInOneStatement();
        });
    }

    private void assertBothCommit(Library library, Consumer<Shop> program) throws Exception {
        List<Integer> expected = control(library, program, program);

        assertThat(race.commitDuringWait(
                        firstCall(shop(library), program), () -> run(Role.CALLED_SERVICE, shop(library), program)))
                .isEmpty();

        assertThat(available()).isEqualTo(expected).containsExactly(8);
    }

    @ParameterizedTest
    @EnumSource
    void versionReportsItsConflictItself(Library library) throws Exception {
        Consumer<Shop> program = shop -> shop.readWithVersion().sell();
        List<Integer> expected = control(library, program, program);

        Optional<Throwable> failure = race.commitDuringWait(
                firstCall(shop(library), program), () -> run(Role.CALLED_SERVICE, shop(library), program));

        assertThat(failure).containsInstanceOf(OptimisticLockingFailureException.class);
        assertThat(failure.filter(Race::isRefusal)).isEmpty();
        run(Role.CALLED_SERVICE, shop(library), program);
        assertThat(available()).isEqualTo(expected).containsExactly(8);
    }

    @ParameterizedTest
    @EnumSource
    void annotatedMethodOverwrites(Library library) throws Exception {
        EntityUpdatesContract.Overwriter overwriter = service.initialize(new EntityUpdatesContract.Overwriter());

        assertThat(race.commitDuringWait(
                        firstCall(shop(library), LostUpdatesContract::writeBack),
                        () -> run(
                                Role.CALLED_SERVICE,
                                shop(library),
                                shop -> overwriter.run(() -> shop.read().write().accept(3)))))
                .isEmpty();

        assertThat(available()).containsExactly(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"HIBERNATE", "ECLIPSELINK"})
    void annotatedEntityOverwrites(Library library) throws Exception {
        JpaShop jpa = (JpaShop) shop(library);

        assertThat(race.commitDuringWait(
                        firstCall(jpa, LostUpdatesContract::writeBack),
                        () -> run(
                                Role.CALLED_SERVICE,
                                jpa,
                                shop -> jpa.readAsLastWriter().write().accept(3))))
                .isEmpty();

        assertThat(available()).containsExactly(3);
    }

    @Test
    void batchThatMyBatisSendsAtTheCommitIsRefused() throws Exception {
        SqlSessionFactory sessions = SqlShops.WithMyBatis.session(service.dataSource("main"), SqlShops.Mapper.class)
                .getSqlSessionFactory();
        Shop shop = new SqlShops.WithMyBatis(
                new SqlSessionTemplate(sessions, ExecutorType.BATCH).getMapper(SqlShops.Mapper.class), service.local);

        assertRefused(race.commitDuringWait(
                firstCall(shop, LostUpdatesContract::writeBack),
                () -> run(Role.CALLED_SERVICE, shop, LostUpdatesContract::writeBack)));

        assertThat(available()).containsExactly(9);
    }

    @Test
    void valueFromTheCacheOfMyBatisCountsAsRead() throws Exception {
        SqlShops.CachedMapper cached = service.initialize(
                        SqlShops.WithMyBatis.session(service.dataSource("main"), SqlShops.CachedMapper.class))
                .getMapper(SqlShops.CachedMapper.class);
        assertThat(cached.available()).isEqualTo(10);
        Shop shop = shop(Library.JDBC_TEMPLATE);
        Consumer<Shop> sell =
                any -> service.jdbc.update("update article set available = ? where id = 1", cached.available() - 1);

        assertRefused(race.commitDuringWait(
                firstCall(shop, LostUpdatesContract::writeBack), () -> run(Role.CALLED_SERVICE, shop, sell)));
    }

    @Test
    void entityFromEclipseLinksSharedCacheCountsAsRead() throws Exception {
        try (JpaShop cached =
                new JpaShop(service.dataSource("main"), new EclipseLinkJpaVendorAdapter(), true, service::initialize)) {
            cached.read();

            assertRefused(race.commitDuringWait(
                    firstCall(shop(Library.JDBC_TEMPLATE), LostUpdatesContract::writeBack),
                    () -> run(Role.PLAIN_TRANSACTION, cached, LostUpdatesContract::writeBack)));
        }
    }
}
