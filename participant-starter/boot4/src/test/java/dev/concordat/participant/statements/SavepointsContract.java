package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.statements.StatementsService.Caller;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that the savepoints of finished work are released, and that all others stay. */
abstract class SavepointsContract {

    private final StatementsService service;
    private final JdbcTemplate jdbc;

    SavepointsContract(StatementsService service) {
        this.service = service;
        this.jdbc = service.jdbc;
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    private void save(String name) {
        service.local.executeWithoutResult(status -> add(jdbc, name));
    }

    /** Only PostgreSQL has a lock for each savepoint, and one for the transaction. */
    private void assertSavepointLocks(int most) {
        if (service.postgres) {
            assertThat(jdbc.queryForObject(
                            "select count(*) - 1 from pg_locks where locktype = 'transactionid' and pid = pg_backend_pid()",
                            Integer.class))
                    .isLessThanOrEqualTo(most);
        }
    }

    @Test
    void loopOfJpaTransactionsKeepsOneSavepoint() throws Exception {
        EntityManager entities =
                SharedEntityManagerCreator.createSharedEntityManager(service.bean(EntityManagerFactory.class));
        TransactionTemplate jpa = new TransactionTemplate(service.bean(JpaTransactionManager.class));

        service.global(() -> {
            jdbc.update("insert into item (id, name) values (-1, 'a')");
            IntStream.rangeClosed(1, 20)
                    .forEach(i -> jpa.executeWithoutResult(
                            status -> entities.find(Item.class, -1L).setName("a" + i)));
            assertSavepointLocks(1);
        });

        assertThat(service.committed("main")).containsExactly("a20");
    }

    @Test
    void failedCallIsUndoneAfterManyCallsAndLocalTransactions() throws Exception {
        Caller caller = service.new Caller();
        for (String name : List.of("a", "b", "c", "d")) {
            caller.call(() -> save(name));
        }

        assertThatThrownBy(() -> caller.call(() -> {
                    IntStream.range(0, 20).forEach(i -> save("undone " + i));
                    assertSavepointLocks(2);
                    save("a");
                }))
                .isInstanceOf(DataAccessException.class);
        caller.call(() -> save("e"));

        caller.commit();
        assertThat(service.committed("main")).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void nestedWorkKeepsTheSavepointOfTheEnclosingWork() throws Exception {
        service.new Caller().call(() -> {
            save("a");
            service.local.executeWithoutResult(status -> {
                for (int i = 0; i < 10; i++) {
                    add(jdbc, "outer " + i);
                    saveNested("inner " + i);
                }
                assertSavepointLocks(2);
                status.setRollbackOnly();
            });
            assertThat(names(jdbc)).containsExactly("a");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void savepointOfTheApplicationSurvivesNestedWork(boolean asSql) throws Exception {
        service.global(() -> service.local.executeWithoutResult(status -> {
            add(jdbc, "a");
            saveNested("b");
            if (asSql) {
                jdbc.execute("savepoint own");
                saveNested("c");
                jdbc.execute("release savepoint own");
            } else {
                Object own = status.createSavepoint();
                saveNested("c");
                status.releaseSavepoint(own);
            }
            saveNested("d");
        }));

        assertThat(service.committed("main")).containsExactly("a", "b", "c", "d");
    }

    private void saveNested(String name) {
        CompletableFuture.runAsync(GlobalTransactionContext.wrap(() -> save(name)))
                .join();
    }
}
