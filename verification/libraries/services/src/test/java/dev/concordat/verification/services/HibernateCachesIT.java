package dev.concordat.verification.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.services.plan.Service.Access;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.Table;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests Hibernate's caches in a conversation. Each local transaction has its own persistence context, as each call has. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HibernateCachesIT {

    @MappedSuperclass
    static class Row {
        @Id
        int id;

        int balance;
    }

    @Entity(name = "ReadWrite")
    @Table(name = "wallet")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE, region = "readWrite")
    static class ReadWrite extends Row {}

    @Entity(name = "Nonstrict")
    @Table(name = "wallet")
    @Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE, region = "nonstrict")
    static class Nonstrict extends Row {}

    @Entity(name = "Transacted")
    @Table(name = "wallet")
    @Cache(usage = CacheConcurrencyStrategy.TRANSACTIONAL, region = "transacted")
    static class Transacted extends Row {}

    @Entity(name = "ReadOnly")
    @Table(name = "wallet")
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY, region = "readOnly")
    static class ReadOnly extends Row {}

    static class Entities {
        @Bean
        @Primary
        PersistenceManagedTypes cachedTypes() {
            return PersistenceManagedTypes.of(
                    Stream.of(ReadWrite.class, Nonstrict.class, Transacted.class, ReadOnly.class)
                            .map(Class::getName)
                            .toArray(String[]::new));
        }
    }

    enum Write {
        SETTER,
        JPQL,
        NATIVE_QUERY
    }

    private final SingleService service;
    private final EntityManager entities;
    private int id;

    HibernateCachesIT() throws SQLException {
        service = new SingleService(Access.JPA, Entities.class);
        entities = SharedEntityManagerCreator.createSharedEntityManager(service.bean(EntityManagerFactory.class));
    }

    @BeforeEach
    void insertRow() {
        service.tables.addCustomers(++id, 1);
    }

    @AfterAll
    void stop() {
        service.close();
    }

    static Stream<Arguments> writes() {
        return Stream.of(ReadWrite.class, Nonstrict.class, Transacted.class)
                .flatMap(type -> Stream.of(Write.values()).map(write -> Arguments.of(type, write)));
    }

    @ParameterizedTest
    @MethodSource("writes")
    void abortedChangeIsNeverServed(Class<? extends Row> type, Write write) {
        assertBalance(type, 0);

        abort(() -> {
            increment(type, write);
            assertBalance(type, 1);
            GlobalTransactionContext.outside(() -> assertBalance(type, 0)).run();
        });

        assertBalance(type, 0);
        assertCachedAgain(type);
    }

    @ParameterizedTest
    @MethodSource("writes")
    void oldValueThatAnotherRequestReadsHidesNoChange(Class<? extends Row> type, Write write) {
        commit(() -> {
            increment(type, write);
            GlobalTransactionContext.outside(() -> assertBalance(type, 0)).run();
            assertBalance(type, 1);
        });

        assertBalance(type, 1);
        assertCachedAgain(type);
    }

    @Test
    void abortedChangeThatBypassedHibernateIsNotCached() {
        abort(() -> {
            new JdbcTemplate(service.bean(DataSource.class)).update("update wallet set balance = 1 where id = ?", id);
            assertBalance(ReadWrite.class, 1);
        });

        assertBalance(ReadWrite.class, 0);
    }

    @ParameterizedTest
    @ValueSource(classes = {ReadWrite.class, Nonstrict.class, Transacted.class, ReadOnly.class})
    void abortedInsertIsNotCached(Class<? extends Row> type) {
        Row row = BeanUtils.instantiateClass(type);
        row.id = -id;

        abort(() -> {
            inTransaction(() -> entities.persist(row));
            assertThat(entities.find(type, row.id)).isNotNull();
            GlobalTransactionContext.outside(() -> {
                        assertThat(entities.find(type, row.id)).isNull();
                    })
                    .run();
        });

        assertThat(entities.find(type, row.id)).isNull();
    }

    private void increment(Class<? extends Row> type, Write write) {
        String change = " set balance = balance + 1 where id = " + id;
        inTransaction(() -> {
            switch (write) {
                case SETTER -> entities.find(type, id).balance++;
                case JPQL ->
                    entities.createQuery("update " + type.getSimpleName() + change)
                            .executeUpdate();
                case NATIVE_QUERY ->
                    entities.createNativeQuery("update wallet" + change).executeUpdate();
            }
        });
    }

    private void assertBalance(Class<? extends Row> type, int expected) {
        assertThat(entities.find(type, id).balance).as("the entity").isEqualTo(expected);
        assertThat(entities.createQuery(
                                "select balance from " + type.getSimpleName() + " where id = " + id, Integer.class)
                        .setHint("org.hibernate.cacheable", true)
                        .getSingleResult())
                .as("the query")
                .isEqualTo(expected);
    }

    /** Only the cache can return a balance that the database no longer has. */
    private void assertCachedAgain(Class<? extends Row> type) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> {
            int before = entities.find(type, id).balance;
            service.tables.jdbc.update("update wallet set balance = balance + 1 where id = ?", id);
            return entities.find(type, id).balance == before;
        });
    }

    private void inTransaction(Runnable work) {
        service.bean(TransactionTemplate.class).executeWithoutResult(status -> work.run());
    }

    private void commit(Runnable work) {
        service.bean(GlobalTransactionTemplate.class).execute(transaction -> {
            work.run();
            return true;
        });
    }

    private void abort(Runnable work) {
        assertThatThrownBy(() -> commit(() -> {
                    work.run();
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
    }
}
