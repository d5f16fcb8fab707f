package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that work joins a held transaction while other requests have all further connections of the pool. */
abstract class ExhaustedPoolContract {

    private final StatementsService service;
    private final JdbcTemplate jdbc;
    private final List<Connection> taken = new ArrayList<>();

    ExhaustedPoolContract(StatementsService service) {
        this.service = service;
        this.jdbc = service.jdbc;
    }

    @AfterEach
    void clear() throws SQLException {
        for (Connection connection : taken) {
            connection.close();
        }
        service.clear();
        assertThat(service.mainPool.getHikariPoolMXBean().getActiveConnections())
                .isZero();
    }

    private Caller holdAndExhaust(String bean, TransactionRules rules) throws Exception {
        Caller caller = service.new Caller(rules);
        caller.call(() -> service.local(bean)
                .executeWithoutResult(
                        status -> service.jdbc(bean).update("insert into item (id, name) values (-1, 'a')")));
        HikariDataSource pool = service.dataSource(bean).unwrap(HikariDataSource.class);
        while (taken.size() < pool.getMaximumPoolSize() - 1) {
            taken.add(pool.getConnection());
        }
        return caller;
    }

    @Test
    void statementsAndBatchesJoin() throws Exception {
        Caller caller = holdAndExhaust("main", TestRules.CONVERSATION);

        caller.call(() -> {
            jdbc.update("insert into item (name, parent) values (?, ?)", "b", null);
            jdbc.batchUpdate("insert into item (name) values (?)", List.of(new Object[] {"c"}, new Object[] {"d"}));
            jdbc.batchUpdate("delete from item where name = 'a'", "delete from item where name = 'd'");
            assertThat(names(jdbc)).containsExactly("b", "c");
        });

        caller.commit();
        assertThat(service.committed("main")).containsExactly("b", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void localTransactionsJoin(boolean saga) throws Exception {
        Caller caller = holdAndExhaust("main", saga ? TestRules.SAGA_CONVERSATION : TestRules.CONVERSATION);
        TransactionTemplate reading = service.local("main");
        reading.setReadOnly(true);

        caller.call(() -> service.local.executeWithoutResult(status -> {
            status.createSavepoint();
            add(jdbc, "b");
        }));
        caller.call(() ->
                reading.executeWithoutResult(status -> assertThat(names(jdbc)).containsExactly("a", "b")));

        caller.commit();
        assertThat(service.committed("main")).containsExactly("a", "b");
    }

    @Test
    void jpaJoins() throws Exception {
        Caller caller = holdAndExhaust("main", TestRules.CONVERSATION);
        EntityManager entities =
                SharedEntityManagerCreator.createSharedEntityManager(service.bean(EntityManagerFactory.class));

        caller.call(() -> {
            new TransactionTemplate(service.bean(JpaTransactionManager.class))
                    .executeWithoutResult(
                            status -> entities.find(Item.class, -1L).setName("b"));
            assertThat(entities.find(Item.class, -1L).getName()).isEqualTo("b");
        });

        caller.commit();
        assertThat(service.committed("main")).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "manual", "serializable"})
    void connectionHasTheSettingsOfItsPool(String bean) throws Exception {
        Caller caller = holdAndExhaust(bean, TestRules.CONVERSATION);

        caller.call(() -> {
            try (Connection connection = service.dataSource(bean).getConnection()) {
                assertThat(describe(connection)).isEqualTo(describe(taken.get(0)));
            }
        });
    }

    private static String describe(Connection connection) throws SQLException {
        return "%s %s %s %s %s %s"
                .formatted(
                        connection.getAutoCommit(),
                        connection.getTransactionIsolation(),
                        connection.isReadOnly(),
                        connection.getCatalog(),
                        connection.getSchema(),
                        connection.getMetaData().getURL());
    }

    @Test
    void connectionThatOutlivesItsTransactionBorrowsThen() throws Exception {
        service.global(() -> {
            add(jdbc, "a");
            taken.add(service.dataSource("main").getConnection());
            assertThat(service.mainPool.getHikariPoolMXBean().getActiveConnections())
                    .isOne();
        });

        try (var statement = taken.get(0).createStatement()) {
            statement.execute("update item set name = 'b'");
        }
        assertThat(service.committed("main")).containsExactly("b");
    }
}
