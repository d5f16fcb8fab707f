package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static dev.concordat.participant.statements.StatementsService.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.statements.StatementsService.Caller;
import dev.concordat.participant.testapp.TestRules;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.One;
import org.apache.ibatis.annotations.Result;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.data.repository.Repository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that statements outside a local transaction join the global one and see its writes. */
abstract class JoinedStatementsContract {

    private final StatementsService service;
    private final JdbcTemplate jdbc;

    JoinedStatementsContract(StatementsService service) {
        this.service = service;
        this.jdbc = service.jdbc;
    }

    @AfterEach
    void noConnectionStaysBorrowed() {
        service.clear();
        assertThat(service.mainPool.getHikariPoolMXBean().getActiveConnections())
                .isZero();
    }

    @Test
    void statementsSeeEarlierWritesAndCommitTogether() throws Exception {
        service.global(() -> {
            add(jdbc, "a");
            service.local.executeWithoutResult(status -> jdbc.update("update item set name = 'b'"));
            assertThat(JdbcClient.create(jdbc)
                            .sql("update item set name = 'c' where name = ?")
                            .param("b")
                            .update())
                    .isOne();
            assertThat(names(jdbc)).containsExactly("c");
            assertThat(service.committed("main")).isEmpty();
        });

        assertThat(service.committed("main")).containsExactly("c");
    }

    @Test
    void abortUndoesGeneratedKeysAndBatches() {
        assertThatThrownBy(() -> service.global(() -> {
                    GeneratedKeyHolder keys = new GeneratedKeyHolder();
                    JdbcClient.create(jdbc)
                            .sql("insert into item (name) values ('a')")
                            .update(keys, "id");
                    jdbc.batchUpdate(
                            "insert into item (name, parent) values (?, ?)",
                            List.of(new Object[] {"b", keys.getKey()}, new Object[] {"c", keys.getKey()}));
                    jdbc.batchUpdate("insert into item (name) values ('d')", "delete from item where name = 'a'");
                    assertThat(names(jdbc)).containsExactly("b", "c", "d");
                    throw new IllegalStateException("sold out");
                }))
                .hasMessage("sold out");

        assertThat(service.committed("main")).isEmpty();
    }

    @Test
    void globalTransactionSatisfiesMandatoryUnlessItIsASaga() throws Exception {
        StatementsService.Methods methods = service.bean(StatementsService.Methods.class);
        StatementsService.Work work = () -> methods.mandatory(() -> add(jdbc, "a"));

        assertThatThrownBy(work::run).isInstanceOf(IllegalTransactionStateException.class);
        assertThatThrownBy(() -> service.new Caller(TestRules.SAGA_CONVERSATION).call(work))
                .isInstanceOf(IllegalTransactionStateException.class);
        service.global(() -> {
            work.run();
            assertThat(service.committed("main")).isEmpty();
        });

        assertThat(service.committed("main")).containsExactly("a");
    }

    @Test
    void serviceThatOnlyReadsHoldsNothing() throws Exception {
        service.global(() -> {
            assertThat(names(jdbc)).isEmpty();
            assertThat(jdbc.queryForObject("select count(*) from item where id > ?", Integer.class, 0))
                    .isZero();
            assertThat(service.inDoubt()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"select add_item(?)", "insert into item (name) values (?) returning id"})
    void queryThatWritesJoins(String sql) throws Exception {
        service.global(() -> {
            assertThat(jdbc.queryForObject(sql, Long.class, "a")).isPositive();
            assertThat(service.committed("main")).isEmpty();
        });

        assertThat(service.committed("main")).containsExactly("a");
    }

    @Test
    void lockOfAQueryLastsUntilTheOutcome() throws Exception {
        add(jdbc, "a");

        service.global(() -> {
            jdbc.queryForList("select id from item for update");
            assertThat(service.plain("main").queryForList("select id from item for update skip locked"))
                    .isEmpty();
        });
    }

    @Test
    void statementsAndResultsOutliveTheJoinOfTheirConnection() throws Exception {
        add(jdbc, "a");

        service.global(() -> {
            try (Connection connection = service.dataSource("main").getConnection();
                    PreparedStatement count = connection.prepareStatement("select count(*) from item where name <> ?");
                    Statement other = connection.createStatement();
                    ResultSet earlier = other.executeQuery("select name from item")) {
                count.setString(1, "a");
                assertThat(first(count)).isZero();
                add(jdbc, "b");

                assertThat(first(count)).isOne();
                assertThat(connection.getAutoCommit()).isTrue();
                assertThat(earlier.next()).isTrue();
                assertThat(earlier.getString(1)).isEqualTo("a");
                // The open connection does not keep the turn.
                CompletableFuture.runAsync(GlobalTransactionContext.wrap(() -> add(jdbc, "c")))
                        .join();
                assertThat(first(count)).isEqualTo(2);
            }
        });
    }

    private static int first(PreparedStatement query) throws Exception {
        try (ResultSet row = query.executeQuery()) {
            row.next();
            return row.getInt(1);
        }
    }

    @Test
    void failedCallUndoesAllItsStatements() throws Exception {
        Caller caller = service.new Caller();
        caller.call(() -> add(jdbc, "kept"));

        assertThatThrownBy(() -> caller.call(() -> {
                    IntStream.range(0, 70).forEach(i -> add(jdbc, "undone " + i));
                    add(jdbc, "kept");
                }))
                .isInstanceOf(DuplicateKeyException.class);
        caller.call(() -> assertThat(names(jdbc)).containsExactly("kept"));

        assertThat(caller.commit()).isOne();
        assertThat(service.committed("main")).containsExactly("kept");
    }

    @Test
    void swallowedFailureActsAsInALocalTransaction() throws Exception {
        StatementsService.Work work = () -> {
            add(jdbc, "a");
            assertThatThrownBy(() -> add(jdbc, "a")).isInstanceOf(DuplicateKeyException.class);
        };

        if (service.postgres) {
            assertThatThrownBy(() -> service.global(work)).isInstanceOf(GlobalTransactionAbortedException.class);
        } else {
            service.global(work);
        }

        assertThat(service.committed("main")).hasSize(service.postgres ? 0 : 1);
    }

    @Test
    void readOnlyTransactionSeesWhatIsWrittenAfterItsStart() throws Exception {
        TransactionTemplate reading = service.local("main");
        reading.setReadOnly(true);

        service.global(() -> reading.executeWithoutResult(status -> {
            assertThat(names(jdbc)).isEmpty();
            CompletableFuture.runAsync(GlobalTransactionContext.wrap(() -> add(jdbc, "a")))
                    .join();
            assertThat(names(jdbc)).containsExactly("a");
        }));

        assertThat(service.committed("main")).containsExactly("a");
    }

    @Test
    void withAutoCommitOffAQueryNeedsNoCommitButAWriteDoes() throws Exception {
        JdbcTemplate manual = service.jdbc("manual");
        try (Connection open = service.dataSource("manual").getConnection()) {
            service.global(() -> {
                add(jdbc, "a");
                assertThat(names(new JdbcTemplate(new SingleConnectionDataSource(open, true))))
                        .containsExactly("a");
            });
        }

        assertThatThrownBy(() -> service.global(() -> add(manual, "b")))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("closed without a commit");
        assertThat(service.committed("main")).containsExactly("a");
    }

    @Test
    void sessionChangeThatCannotBeRepeatedIsRefused() {
        assertThatThrownBy(() -> service.global(() -> jdbc.execute(
                        service.postgres
                                ? "set session characteristics as transaction read only"
                                : "set @n = row_count()")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("would change the session");
    }

    @Test
    void earlyPrepareStillNeedsALocalTransaction() {
        assertThatThrownBy(() -> service.global(
                        GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN), () -> add(jdbc, "a")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContainingAll("@Transactional", "without prepare = ON_RETURN")
                .hasMessageNotContaining("single-transaction");
    }

    interface Mapper {

        @Insert("insert into item (name, parent) values (#{name}, 1)")
        void add(String name);

        @Select("select name from item where id = #{id}")
        String name(long id);

        @Select("select name, parent from item where parent is not null order by name")
        @Result(property = "parentName", column = "parent", javaType = String.class, one = @One(select = "name"))
        List<Map<String, Object>> children();
    }

    @Test
    void myBatisBatchesAndNestedQueriesJoin() throws Exception {
        Configuration configuration = new Configuration(
                new Environment("test", new SpringManagedTransactionFactory(), service.dataSource("main")));
        configuration.addMapper(Mapper.class);
        SqlSessionFactory sessions = new SqlSessionFactoryBuilder().build(configuration);

        service.global(() -> {
            try (SqlSession batch = sessions.openSession(ExecutorType.BATCH)) {
                batch.getMapper(Mapper.class).add("b");
                jdbc.update("insert into item (id, name) values (1, 'a')");
                batch.getMapper(Mapper.class).add("c");
                batch.commit();
            }
            assertThat(new SqlSessionTemplate(sessions).getMapper(Mapper.class).children())
                    .extracting(child -> child.get("parentName"))
                    .containsExactly("a", "a");
            assertThat(service.committed("main")).isEmpty();
        });

        assertThat(service.committed("main")).containsExactly("a", "b", "c");
    }

    interface Items extends Repository<Item, Long> {
        Item findByName(String name);
    }

    @Test
    void openInViewUsesOneConnectionBeforeDuringAndAfterLocalTransactions() throws Exception {
        jdbc.update("insert into item values (-1, 'root', null), (-2, 'trunk', -1), (-3, 'branch', -2)");
        EntityManagerFactory factory = service.bean(EntityManagerFactory.class);
        Items items = new JpaRepositoryFactory(SharedEntityManagerCreator.createSharedEntityManager(factory))
                .getRepository(Items.class);
        TransactionTemplate jpa = new TransactionTemplate(service.bean(JpaTransactionManager.class));
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            Item branch = items.findByName("branch");

            service.global(() -> {
                jpa.executeWithoutResult(status -> items.findByName("branch").setName("twig"));
                jdbc.update("update item set name = 'stem' where id = -2");
                assertThat(parent(items.findByName("twig")).getName()).isEqualTo("stem");
                jpa.executeWithoutResult(status -> parent(branch).setName("stalk"));
                assertThat(items.findByName("stalk")).isNotNull();
                assertThat(service.mainPool.getHikariPoolMXBean().getActiveConnections())
                        .isOne();
            });

            assertThat(parent(parent(branch)).getName()).isEqualTo("root");
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
        assertThat(service.committed("main")).containsExactly("root", "stalk", "twig");
    }

    private static Item parent(Item item) {
        return Objects.requireNonNull(item.getParent());
    }

    @Test
    void commentDoesNotHideASessionChange() {
        assertThatThrownBy(() -> service.global(
                        () -> service.jdbc.execute("/* c */ SET SESSION transaction_isolation = DEFAULT")))
                .isInstanceOf(BranchRefusedException.class);
    }

    @Test
    void commandInALiteralIsOnlyData() throws Exception {
        service.global(() -> service.jdbc.update("insert into item (name) values ('a; set b')"));

        assertThat(service.committed("main")).containsExactly("a; set b");
    }

    @Test
    void updatableResultSetInALaterCallNeedsALocalTransaction() throws Exception {
        var calls = service.new Caller();
        calls.call(() -> add(service.jdbc, "a"));

        assertThatThrownBy(() -> calls.call(this::renameThroughResultSet))
                .hasMessageContainingAll("updatable ResultSet", "@Transactional");
        calls.call(() -> service.local.executeWithoutResult(status -> renameThroughResultSet()));
        calls.commit();

        assertThat(service.committed("main")).containsExactly("a+");
    }

    @Test
    void updatableResultSetInAFirstCallGetsOnlyTheAdviceThatApplies() {
        add(service.plain("main"), "a");
        var calls = service.new Caller();

        assertThatThrownBy(() -> calls.call(this::renameThroughResultSet))
                .hasMessageContaining("@Transactional")
                .hasMessageNotContainingAny("single-transaction", "ON_RETURN");
    }

    private void renameThroughResultSet() {
        service.jdbc.query(
                connection -> connection.prepareStatement(
                        "select id, name from item", ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE),
                (ResultSet row) -> {
                    row.updateString(2, row.getString(2) + "+");
                    row.updateRow();
                });
    }
}
