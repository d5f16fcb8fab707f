package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.verification.support.MySqlServer;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that reads before the first write have the isolation that the application has chosen. */
abstract class ReadIsolationContract {

    private final StatementsService service;

    ReadIsolationContract(StatementsService service) {
        this.service = service;
    }

    @BeforeEach
    void createBalance() {
        service.plain("main").update("insert into item (id, name) values (-1, '0')");
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable"})
    void queryLosesNoUpdate(String pool) throws Exception {
        assertOneOfTwoIncrementsFails(pool, () -> balance(pool));
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable"})
    void readOnlyTransactionLosesNoUpdate(String pool) throws Exception {
        assertOneOfTwoIncrementsFails(pool, () -> readOnly(service.local(pool)).execute(status -> balance(pool)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable"})
    void laterLocalTransactionReportsTheConflict(String pool) throws Exception {
        assertOneOfTwoIncrementsFails(pool, () -> balance(pool), service.local(pool));
    }

    @Test
    void jpaReadLosesNoUpdate() throws Exception {
        LocalContainerEntityManagerFactoryBean jpa =
                new StatementsService.Application().entityManagerFactory(service.dataSource("repeatable"));
        jpa.afterPropertiesSet();
        try (EntityManagerFactory factory = Objects.requireNonNull(jpa.getObject())) {
            EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
            Supplier<String> find = () -> entities.find(Item.class, -1L).getName();
            TransactionTemplate reading = readOnly(new TransactionTemplate(new JpaTransactionManager(factory)));

            assertOneOfTwoIncrementsFails("repeatable", find);
            assertOneOfTwoIncrementsFails("repeatable", () -> reading.execute(status -> find.get()));
        }
    }

    @Test
    void declaredLevelAppliesToItsTransactionOnly() throws Exception {
        service.mainPool.getHikariPoolMXBean().softEvictConnections();
        TransactionTemplate reading = readOnly(service.local("main"));
        reading.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);

        assertOneOfTwoIncrementsFails("main", () -> reading.execute(status -> balance("main")));

        assertHoldsNothing(() -> balance("main"));
    }

    @Test
    void weakerDeclaredLevelHoldsNothingAndIsNotTakenForTheDefault() throws Exception {
        service.dataSource("serializable")
                .unwrap(HikariDataSource.class)
                .getHikariPoolMXBean()
                .softEvictConnections();
        TransactionTemplate reading = readOnly(service.local("serializable"));
        reading.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);

        assertHoldsNothing(() -> reading.execute(status -> balance("serializable")));

        assertOneOfTwoIncrementsFails("serializable", () -> balance("serializable"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "readOnlyPool", "readOnlySessions"})
    void otherReadersHoldNothing(String pool) throws Exception {
        assertHoldsNothing(() -> balance(pool));
        assertHoldsNothing(() -> readOnly(service.local(pool)).execute(status -> balance(pool)));
    }

    @Test
    void transactionThatOnlyReadsIsHeldUntilItsCommit() throws Exception {
        service.global(() -> {
            readOnly(service.local("repeatable")).executeWithoutResult(status -> balance("repeatable"));
            assertThat(service.inDoubt()).hasSize(1);
        });

        assertThat(service.inDoubt()).isEmpty();
    }

    @Test
    void failedFirstCallThatOnlyReadLeavesNothingHeld() {
        assertThatThrownBy(() -> service.new Caller().call(() -> {
                    readOnly(service.local("repeatable")).executeWithoutResult(status -> balance("repeatable"));
                    throw new IllegalStateException("not found");
                }))
                .hasMessage("not found");

        assertThat(service.inDoubt()).isEmpty();
    }

    private String balance(String pool) {
        return names(service.jdbc(pool)).get(0);
    }

    private static TransactionTemplate readOnly(TransactionTemplate template) {
        template.setReadOnly(true);
        return template;
    }

    private void assertHoldsNothing(Supplier<String> read) throws Exception {
        service.global(() -> {
            assertThat(service.committed("main")).containsExactly(read.get());
            assertThat(service.inDoubt()).isEmpty();
        });
    }

    private void assertOneOfTwoIncrementsFails(String pool, Supplier<String> read) throws Exception {
        assertOneOfTwoIncrementsFails(pool, read, TransactionOperations.withoutTransaction());
    }

    private void assertOneOfTwoIncrementsFails(String pool, Supplier<String> read, TransactionOperations writing)
            throws Exception {
        int before = Integer.parseInt(balance("main"));
        boolean readsLock = !service.postgres
                && !(pool.equals("repeatable") && MySqlServer.shared().isMariaDb());
        CyclicBarrier bothHaveRead = new CyclicBarrier(2);

        List<Throwable> failures = service.concurrently(2, () -> {
            int balance = Integer.parseInt(read.get());
            if (bothHaveRead.await(1, TimeUnit.MINUTES) == 0 && !readsLock) {
                // Overlapping writes would conflict even without the reads.
                await().pollInSameThread()
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> !service.committed("main").contains(Integer.toString(before)));
            }
            writing.executeWithoutResult(status ->
                    service.jdbc(pool).update("update item set name = ? where id = -1", Integer.toString(balance + 1)));
        });

        assertThat(failures)
                .singleElement()
                .asString()
                .containsAnyOf("could not serialize", "Deadlock", "Record has changed");
        assertThat(service.committed("main")).containsExactly(Integer.toString(before + 1));
    }
}
