package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionContext;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests queries that fetch their rows in portions, before and after the first write. */
abstract class FetchSizeContract {

    private static final List<String> ROWS = List.of("a", "b", "c", "d", "e");

    private final StatementsService service;
    private final JdbcTemplate fetching;

    FetchSizeContract(StatementsService service) {
        this.service = service;
        this.fetching = service.jdbc("main");
        fetching.setFetchSize(2);
    }

    @BeforeEach
    void createRows() {
        ROWS.forEach(name -> add(service.jdbc, name));
    }

    @AfterEach
    void clear() {
        service.clear();
        assertThat(service.mainPool.getHikariPoolMXBean().getActiveConnections())
                .isZero();
    }

    @Test
    void queryReturnsAllRows() throws Exception {
        EntityManager entities =
                SharedEntityManagerCreator.createSharedEntityManager(service.bean(EntityManagerFactory.class));
        Runnable read = () -> {
            assertThat(names(fetching)).isEqualTo(ROWS);
            assertThat(entities.createQuery("select name from Item order by name", String.class)
                            .setHint("org.hibernate.fetchSize", 2)
                            .getResultList())
                    .isEqualTo(ROWS);
        };

        service.global(() -> {
            read.run();
            assertThat(service.inDoubt()).isEmpty();
            service.jdbc.update("update item set parent = null");
            read.run();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachRowCanBeWrittenWhileTheRestIsFetched(boolean afterWrite) throws Exception {
        service.global(() -> {
            if (afterWrite) {
                service.local.executeWithoutResult(status -> service.jdbc.update("update item set parent = null"));
            }
            try (Stream<String> rows = stream()) {
                rows.forEach(this::delete);
            }
        });

        assertThat(service.committed("main")).isEmpty();
    }

    @Test
    void readOnlyTransactionKeepsItsCursorWhenItJoinsLaterWrites() throws Exception {
        TransactionTemplate reading = new TransactionTemplate(service.bean(JdbcTransactionManager.class));
        reading.setReadOnly(true);

        service.global(() -> reading.executeWithoutResult(status -> {
            try (Stream<String> rows = stream()) {
                rows.forEach(name -> {
                    CompletableFuture.runAsync(GlobalTransactionContext.wrap(() -> delete(name)))
                            .join();
                    assertThat(names(service.jdbc)).doesNotContain(name);
                });
            }
        }));

        assertThat(service.committed("main")).isEmpty();
    }

    private Stream<String> stream() {
        return fetching.queryForStream("select name from item", (row, number) -> row.getString(1));
    }

    private void delete(String name) {
        service.local.executeWithoutResult(status -> service.jdbc.update("delete from item where name = ?", name));
    }
}
