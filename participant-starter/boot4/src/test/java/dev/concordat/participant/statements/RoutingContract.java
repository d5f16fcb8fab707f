package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that a conversation runs each statement in the schema and at the isolation level that the application has chosen. */
abstract class RoutingContract {

    private final StatementsService service;
    private final Caller caller;

    RoutingContract(StatementsService service) {
        this.service = service;
        this.caller = service.new Caller();
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    private void addInTransaction(String bean, String route, String name) {
        service.route = route;
        service.local(bean).executeWithoutResult(status -> add(service.jdbc(bean), name));
    }

    @ParameterizedTest
    @CsvSource({"routing, second", "routing, clerk", "opaque, hidden"})
    void eachPoolHasABranchOfItsOwn(String bean, String other) throws Exception {
        caller.call(() -> addInTransaction(bean, "main", "a"));
        caller.call(() -> addInTransaction(bean, other, "b"));
        caller.call(() -> {
            addInTransaction(bean, "main", "c");
            addInTransaction(bean, other, "d");
        });

        assertThat(caller.commit()).isEqualTo(2);
        assertThat(service.committed("main")).containsExactly("a", "c");
        assertThat(service.committed(other)).containsExactly("b", "d");
    }

    /** The proxy does not call {@code setReadOnly} on the connections of its read-only target. */
    @Test
    void writeAfterAReadInAReadOnlySessionReachesTheWritablePool() throws Exception {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(service.dataSource("serializable"));
        lazy.setReadOnlyDataSource(service.dataSource("readOnlySessions"));
        JdbcTemplate jdbc = new JdbcTemplate(lazy);
        TransactionTemplate writing = new TransactionTemplate(new JdbcTransactionManager(lazy));
        TransactionTemplate reading = new TransactionTemplate(new JdbcTransactionManager(lazy));
        reading.setReadOnly(true);

        service.global(() -> {
            reading.executeWithoutResult(
                    status -> assertThat(StatementsService.names(jdbc)).isEmpty());
            writing.executeWithoutResult(status -> add(jdbc, "a"));
            reading.executeWithoutResult(
                    status -> assertThat(StatementsService.names(jdbc)).containsExactly("a"));
        });

        assertThat(service.committed("main")).containsExactly("a");
    }

    @Test
    void statementsWithoutALocalTransactionAreRoutedToo() throws Exception {
        JdbcTemplate jdbc = service.jdbc("opaque");

        service.global(() -> {
            add(jdbc, "a");
            service.route = "hidden";
            assertThat(names(jdbc)).isEmpty();
            add(jdbc, "b");
            service.route = "main";
            assertThat(names(service.jdbc)).containsExactly("a");
        });

        assertThat(service.committed("main")).containsExactly("a");
        assertThat(service.committed("hidden")).containsExactly("b");
    }

    @Test
    void connectionKeepsItsRouteWhenTheKeyChanges() throws Exception {
        try (Connection connection = service.dataSource("opaque").getConnection()) {
            JdbcTemplate pinned = new JdbcTemplate(new SingleConnectionDataSource(connection, true));

            service.global(() -> {
                add(pinned, "a");
                service.route = "hidden";
                add(pinned, "b");
            });

            assertThatThrownBy(() -> add(pinned, "c")).hasMessageContaining("now leads to another database or schema");
        }
        assertThat(service.committed("main")).containsExactly("a", "b");
        assertThat(service.committed("hidden")).isEmpty();
    }

    @Test
    void setSchemaAndSetCatalogChooseTheBranch() throws Exception {
        caller.call(() -> addInTransaction("main", "main", "a"));
        for (String name : List.of("b", "c")) {
            caller.call(() -> addToHidden(name));
        }
        caller.call(() -> addInTransaction("main", "main", "d"));

        assertThat(caller.commit()).isEqualTo(2);
        assertThat(service.committed("main")).containsExactly("a", "d");
        assertThat(service.committed("hidden")).containsExactly("b", "c");
    }

    @Test
    void connectionsReturnToThePoolInTheirOriginalSchema() throws Exception {
        List<String> before = sessions();

        caller.call(() -> addToHidden("a"));
        caller.call(() -> addToHidden("b"));
        if (service.postgres) {
            caller.commit();
        } else {
            // MariaDB releases a prepared branch only with its session.
            service.clear();
        }

        assertThat(sessions()).containsExactlyInAnyOrderElementsOf(before);
    }

    /** Under open-in-view, a request that reads chooses its tenant before the transaction begins. */
    @Test
    void schemaChosenBeforeTheTransactionIsRestoredToo() throws Exception {
        chooseHiddenThenConverse();
        List<String> before = sessions();

        chooseHiddenThenConverse();

        assertThat(sessions()).containsExactlyInAnyOrderElementsOf(before);
    }

    private void chooseHiddenThenConverse() throws Exception {
        try (Connection connection = service.dataSource("main").getConnection()) {
            chooseHidden(connection);
            JdbcTemplate pinned = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            service.new Caller().call(() -> add(pinned, "a"));
        }
        service.clear();
    }

    /** Returns the id and schemas of each session of the filled pool. */
    private List<String> sessions() throws SQLException {
        String query = service.postgres
                ? "select pg_backend_pid() || current_setting('search_path')"
                : "select concat(connection_id(), database())";
        return service.queryEachSession(query);
    }

    private void addToHidden(String name) {
        service.local.executeWithoutResult(status -> {
            service.jdbc.execute((Connection connection) -> {
                chooseHidden(connection);
                return true;
            });
            add(service.jdbc, name);
        });
    }

    private void chooseHidden(Connection connection) throws SQLException {
        if (service.postgres) {
            connection.setSchema("hidden");
        } else {
            connection.setCatalog(hidden());
        }
    }

    private String hidden() {
        return Objects.requireNonNull(service.schemas.get("hidden")).name();
    }

    @Test
    void schemaThatOneCallChoosesBySqlDoesNotReachTheNext() throws Exception {
        for (String name : List.of("a", "b")) {
            caller.call(() -> service.local.executeWithoutResult(status -> {
                service.jdbc.execute((service.postgres ? "set local search_path = " : "use ") + hidden());
                add(service.jdbc, name);
            }));
        }

        assertThatThrownBy(() -> caller.call(() -> addInTransaction("main", "main", "c")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("other work has moved the connection");
        caller.commit();
        assertThat(service.committed("hidden")).containsExactly("a", "b");
    }

    private void addSerializably(String name) {
        TransactionTemplate serializable = service.local("main");
        serializable.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
        serializable.executeWithoutResult(status -> add(service.jdbc, name));
    }

    @Test
    void sagasQueryNeedsALocalTransactionOnceItsDatabaseHoldsWork() throws Exception {
        Caller saga = service.new Caller(TestRules.SAGA_CONVERSATION);
        saga.call(() -> assertThat(names(service.jdbc)).isEmpty());
        saga.call(() -> addInTransaction("main", "main", "a"));
        saga.call(() -> service.local.executeWithoutResult(
                status -> assertThat(names(service.jdbc)).containsExactly("a")));

        assertThatThrownBy(() -> saga.call(() -> names(service.jdbc)))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("would miss the writes of its conversation");
    }

    @Test
    void strongerIsolationIsRefusedInASagaUnlessItComesFirst() throws Exception {
        Caller saga = service.new Caller(TestRules.SAGA_CONVERSATION);
        saga.call(() -> addInTransaction("main", "main", "a"));
        assertThatThrownBy(() -> saga.call(() -> addSerializably("b")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("isolation level SERIALIZABLE");
        service.clear();

        Caller declared = service.new Caller(TestRules.SAGA_CONVERSATION);
        declared.call(() -> addSerializably("c"));
        declared.call(() -> addSerializably("d"));
        declared.commit();
        assertThat(service.committed("main")).containsExactly("c", "d");
    }

    @Test
    void strongerIsolationIsRefusedUnlessTheFirstWorkHasIt() throws Exception {
        assertThatThrownBy(() -> service.global(() -> {
                    add(service.jdbc, "a");
                    addSerializably("b");
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("asks for the isolation level SERIALIZABLE");

        service.global(() -> {
            addSerializably("c");
            add(service.jdbc, "d");
            addSerializably("e");
        });

        assertThat(service.committed("main")).containsExactly("c", "d", "e");
    }
}
