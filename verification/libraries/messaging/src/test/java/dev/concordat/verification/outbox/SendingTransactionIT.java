package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.delete;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.jsonPath;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.test.PublishedMessage;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.WebApplicationContext;

/** Tests that a message follows the local transaction that sent it, in a service with several transaction managers. */
@SpringBootTest(
        properties = {
            "spring.autoconfigure.exclude=" + Shop.JPA,
            "concordat.participant.requires-new=independent",
            "management.endpoints.web.exposure.include=concordatoutbox",
            "management.endpoint.concordatoutbox.access=unrestricted"
        })
@ConcordatTest(stubbedBrokers = true)
@Import({SendingTransactionIT.Managers.class, SendingTransactionIT.Tries.class})
@DirtiesContext
@Tag("slow")
class SendingTransactionIT {

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private Shop.Work work;

    @Autowired
    private RabbitTemplate rabbit;

    @Autowired
    private Tries tries;

    @Autowired
    private ApplicationContext context;

    static class Managers {
        @Bean
        @Primary
        HikariDataSource firstDataSource() {
            return pool();
        }

        @Bean
        HikariDataSource secondDataSource() {
            return pool();
        }

        @Bean
        @Primary
        DataSourceTransactionManager first(@Qualifier("firstDataSource") DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }

        @Bean
        DataSourceTransactionManager second(@Qualifier("secondDataSource") DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }

        /** The managers of Kafka, RabbitMQ and JMS run without synchronization. */
        @Bean
        OtherManager broker() {
            OtherManager manager = new OtherManager();
            manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
            return manager;
        }

        @Bean
        OtherManager documents() {
            return new OtherManager();
        }

        private static HikariDataSource pool() {
            Database database = Shop.migrate(PostgresServer.shared().createDatabase());
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(database.url());
            pool.setUsername(database.user());
            pool.setPassword(database.password());
            pool.setMinimumIdle(0);
            return pool;
        }
    }

    /** A manager of something other than a relational database. */
    static class OtherManager extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1;

        /** Stands for the entity listeners of a flush. */
        transient Runnable duringCommit = () -> {};

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            duringCommit.run();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    static class Tries {
        private Runnable body = () -> {};

        public void setBody(Runnable body) {
            this.body = body;
        }

        @TccBranch(name = "on-first", cancel = "cancel")
        @Transactional("first")
        public void onFirst() {
            body.run();
        }

        @TccBranch(name = "on-second", cancel = "cancel")
        @Transactional("second")
        public void onSecond() {
            body.run();
        }

        public void cancel() {}
    }

    private TransactionTemplate local(String kind) {
        TransactionTemplate template = new TransactionTemplate(
                switch (kind) {
                    case "no bean" -> new DataSourceTransactionManager(context.getBean(DataSource.class));
                    case "read-only" -> context.getBean(PlatformTransactionManager.class);
                    default -> context.getBean(kind, PlatformTransactionManager.class);
                });
        template.setReadOnly(kind.equals("read-only"));
        return template;
    }

    private void sendIn(String kind, String text) {
        local(kind).executeWithoutResult(status -> rabbit.convertAndSend(text));
    }

    private List<String> published() {
        return concordat.publishedMessages().stream()
                .map(PublishedMessage::text)
                .toList();
    }

    private void abortAfter(Consumer<Runnable> global, Runnable body) {
        assertThatThrownBy(() -> global.accept(() -> {
                    body.run();
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
    }

    private void sendOnTheOtherDatabaseInEachTry() {
        tries.setBody(() -> sendIn("second", "second"));
        tries.onFirst();
        tries.setBody(() -> sendIn("first", "first"));
        tries.onSecond();
    }

    @Test
    void branchInsideATryOnAnotherDatabasePublishesOnlyAfterACommit() {
        abortAfter(work::global, this::sendOnTheOtherDatabaseInEachTry);
        assertThat(published()).isEmpty();

        work.global(this::sendOnTheOtherDatabaseInEachTry);
        assertThat(published()).containsExactlyInAnyOrder("first", "second");
    }

    @ParameterizedTest
    @CsvSource({"first, second", "second, first"})
    void independentTransactionPublishesAlthoughTheOuterBranchAborts(String outer, String inner) {
        TransactionTemplate independent = local(inner);
        independent.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        abortAfter(
                work::global,
                () -> local(outer)
                        .executeWithoutResult(branch -> local(inner)
                                .executeWithoutResult(suspended -> independent.executeWithoutResult(
                                        status -> rabbit.convertAndSend("independent")))));

        assertThat(published()).containsExactly("independent");
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "read-only", "no bean", "broker", "documents"})
    void publishesOnlyIfTheLocalAndTheGlobalTransactionCommit(String kind) {
        assertOnlyCommitsPublish(work::global, kind);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "read-only", "broker"})
    void earlyPreparePublishesOnlyIfBothTransactionsCommit(String kind) {
        assertOnlyCommitsPublish(work::withEarlyPrepare, kind);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesUnderSupportsLeaveNoSynchronizationEach(boolean earlyPrepare) {
        TransactionTemplate supports = local("first");
        supports.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
        Consumer<Runnable> global = earlyPrepare ? work::withEarlyPrepare : work::global;

        global.accept(() -> supports.executeWithoutResult(status -> {
            rabbit.convertAndSend("first");
            int registered =
                    TransactionSynchronizationManager.getSynchronizations().size();
            IntStream.range(0, 10).forEach(number -> rabbit.convertAndSend("next"));
            assertThat(TransactionSynchronizationManager.getSynchronizations()).hasSize(registered);
        }));

        assertThat(published()).hasSize(11);
    }

    private void assertOnlyCommitsPublish(Consumer<Runnable> global, String kind) {
        abortAfter(global, () -> sendIn(kind, "aborted"));
        global.accept(() -> {
            GlobalTransactionContext.toleratingRollback(() -> local(kind).execute(status -> {
                rabbit.convertAndSend("rolled back");
                status.setRollbackOnly();
                return "";
            }));
            sendIn(kind, "committed");
        });

        assertThat(published()).containsExactly("committed");
    }

    @Test
    void furtherSendsDoNotSortTheSynchronizations() {
        AtomicInteger sorts = new AtomicInteger();

        work.global(() -> local("first").executeWithoutResult(status -> {
            rabbit.convertAndSend("first");
            rabbit.convertAndSend("second");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public int getOrder() {
                    sorts.incrementAndGet();
                    return 0;
                }
            });
            sorts.set(0);
            rabbit.convertAndSend("third");
            assertThat(sorts).hasValue(0);
        }));

        assertThat(published()).containsExactly("first", "second", "third");
    }

    @Test
    void lostHeldMessageIsAHazard(@Autowired List<DataSource> databases) {
        work.withEarlyPrepare(() -> {
            rabbit.convertAndSend("lost");
            GlobalTransactionContext.outside(() -> databases.forEach(
                            database -> new JdbcTemplate(database).update("delete from concordat_outbox")))
                    .run();
        });

        await().atMost(OutboxCases.TIMEOUT)
                .until(
                        () -> concordat.transactions().get(0).branches().get(0).state(),
                        state -> !state.equals("prepared"));
        assertThat(concordat.transactions().get(0).branches().get(0).state()).isEqualTo("hazard");
    }

    @Test
    void gaugeCountsHeldMessages(@Autowired MeterRegistry meters) {
        concordat.holdPhaseTwo();
        work.withEarlyPrepare(() -> rabbit.convertAndSend("held"));

        await().atMost(OutboxCases.TIMEOUT)
                .until(() -> meters.get("concordat.outbox.held").gauge().value() == 1);
        assertThat(meters.get("concordat.outbox.held.age").gauge().value()).isPositive();
        concordat.releasePhaseTwo();
        assertThat(published()).containsExactly("held");
    }

    @Test
    void endpointListsRetriesAndDiscardsStuckMessages(@Autowired WebApplicationContext web) throws Exception {
        MockMvc mvc = MockMvcBuilders.webAppContextSetup(web).build();
        String endpoint = "/actuator/concordatoutbox";
        concordat.holdPhaseTwo();
        work.withEarlyPrepare(
                () -> List.of("a", "b", "c", "d").forEach(name -> rabbit.convertAndSend(name, "key", name)));
        context.getBeansOfType(DataSource.class)
                .values()
                .forEach(
                        database -> new JdbcTemplate(database)
                                .update(
                                        "update concordat_outbox set attempts = 1, last_error = 'no exchange', retry_at = now() + interval '1 day'"));
        concordat.releasePhaseTwo();
        String id = concordat.transactions().get(0).transaction() + ":0:";

        mvc.perform(get(endpoint))
                .andExpect(jsonPath("$.messages.length()").value(4))
                .andExpect(jsonPath("$.messages[0].id").value(id + 1))
                .andExpect(jsonPath("$.messages[0].lastError").value("no exchange"));
        mvc.perform(delete(endpoint)).andExpect(status().isBadRequest());
        mvc.perform(delete(endpoint + "/unknown")).andExpect(status().isBadRequest());
        mvc.perform(delete(endpoint + "/" + id + 1))
                .andExpect(jsonPath("$.discarded").value(1));
        mvc.perform(delete(endpoint).param("destination", "b"))
                .andExpect(jsonPath("$.discarded").value(1));
        mvc.perform(post(endpoint + "/" + id + 3))
                .andExpect(jsonPath("$.retried").value(1));
        mvc.perform(post(endpoint)).andExpect(status().isOk());

        await().atMost(OutboxCases.TIMEOUT)
                .untilAsserted(() -> assertThat(published()).containsExactlyInAnyOrder("c", "d"));
    }

    @Test
    void sendDuringACommitThatFailsIsWithheld() {
        OtherManager manager = context.getBean("documents", OtherManager.class);

        work.global(() -> {
            manager.duringCommit = () -> {
                rabbit.convertAndSend("failed");
                throw new IllegalStateException("planned");
            };
            assertThatThrownBy(() -> GlobalTransactionContext.toleratingRollback(
                            () -> local("documents").execute(status -> "")))
                    .hasMessage("planned");
            manager.duringCommit = () -> rabbit.convertAndSend("committed");
            local("documents").executeWithoutResult(status -> {});
            manager.duringCommit = () -> {};
        });

        assertThat(published()).containsExactly("committed");
    }
}
