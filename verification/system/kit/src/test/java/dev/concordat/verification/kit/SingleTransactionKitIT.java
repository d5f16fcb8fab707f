package dev.concordat.verification.kit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.content;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.context.WebApplicationContext;

/** Tests the kit and the other features with the rules of a single transaction. */
@SpringBootTest
@ConcordatTest
@Import({SingleTransactionKitIT.Counter.class, SingleTransactionKitIT.Locker.class})
@Tag("slow")
class SingleTransactionKitIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private GlobalTransactionTemplate global;

    @Autowired
    private Counter counter;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", DATABASE::url);
        registry.add("spring.datasource.username", DATABASE::user);
        registry.add("spring.datasource.password", DATABASE::password);
        registry.add("spring.sql.init.mode", () -> "always");
    }

    /** Has no {@code @Transactional}. */
    @RestController
    static class Counter {

        private final JdbcClient jdbc;
        private final AtomicInteger confirms = new AtomicInteger();

        Counter(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/count/{item}")
        public int add(@PathVariable String item) {
            jdbc.sql("insert into orders values (?)").param(item).update();
            return items().size();
        }

        @PostMapping("/commit")
        public void commitBySql() {
            jdbc.sql("commit").update();
        }

        public List<String> items() {
            return jdbc.sql("select item from orders order by item")
                    .query((row, number) -> row.getString(1))
                    .list();
        }

        @TccBranch(name = "hold", confirm = "confirm", cancel = "cancel")
        public void hold() {}

        public boolean confirm() {
            int attempt = confirms.incrementAndGet();
            add("confirm " + attempt);
            return attempt > 1;
        }

        public void cancel() {}
    }

    /** Takes a session's lock, fails, and releases the lock in a listener. */
    @RestController
    record Locker(JdbcClient jdbc, TransactionTemplate local, ApplicationEventPublisher events) {

        static final List<Boolean> RELEASES = new CopyOnWriteArrayList<>();

        record Locked() {}

        @PostMapping("/lock-and-fail")
        public ResponseEntity<Void> lockAndFail() {
            local.executeWithoutResult(status -> {
                jdbc.sql("select pg_try_advisory_lock(7)").query(Boolean.class).single();
                events.publishEvent(new Locked());
            });
            return ResponseEntity.badRequest().build();
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        public void release(Locked event) {
            RELEASES.add(jdbc.sql("select pg_advisory_unlock(7)")
                    .query(Boolean.class)
                    .single());
        }
    }

    @AfterEach
    void deleteOrders(@Autowired JdbcClient jdbc) {
        jdbc.sql("delete from orders").update();
    }

    @Test
    void theTestsCallsFormAConversation() throws Exception {
        CallerTransaction transaction = concordat.begin();
        transaction.mvc().perform(post("/count/a")).andExpect(content().string("1"));
        transaction.mvc().perform(post("/count/b")).andExpect(content().string("2"));
        assertThat(counter.items()).isEmpty();

        transaction.commit();

        assertThat(counter.items()).containsExactly("a", "b");
    }

    @Test
    void aPlainRestCallerCommitsItsCalls(@Autowired WebApplicationContext context) throws Exception {
        FilterRegistrationBean<?> filter =
                context.getBean("concordatBranchContextFilter", FilterRegistrationBean.class);
        MockMvc mvc = MockMvcBuilders.webAppContextSetup(context)
                .addFilters(requireNonNull(filter.getFilter()))
                .build();
        RestClient coordinator =
                RestClient.create(concordat.connectionDetails().getUrls().getFirst());
        Map<?, ?> begun = coordinator.post().uri("/v1/transactions").retrieve().requiredBody(Map.class);
        Object ticket = requireNonNull(begun.get("context"));

        mvc.perform(post("/count/a").header("Concordat-Transaction", ticket))
                .andExpect(content().string("1"));
        mvc.perform(post("/count/b").header("Concordat-Transaction", ticket))
                .andExpect(content().string("2"));
        assertThat(counter.items()).isEmpty();
        coordinator
                .post()
                .uri("/v1/transactions/{id}/commit", begun.get("transaction"))
                .body(Map.of("calls", 2))
                .retrieve()
                .toBodilessEntity();

        assertThat(counter.items()).containsExactly("a", "b");
    }

    @Test
    void aListenerWaitsForTheHeldSessionThatHasItsLock() throws Exception {
        CallerTransaction transaction = concordat.begin();
        transaction.mvc().perform(post("/count/a")).andExpect(status().isOk());
        transaction.mvc().perform(post("/lock-and-fail")).andExpect(status().isBadRequest());
        await().during(Duration.ofMillis(300)).until(Locker.RELEASES::isEmpty);

        transaction.commit();

        await().untilAsserted(() -> assertThat(Locker.RELEASES).containsExactly(true));
    }

    @Test
    void aRefusedCallAbortsTheTestsTransaction() throws Exception {
        CallerTransaction transaction = concordat.begin();
        transaction.mvc().perform(post("/count/a")).andExpect(status().isOk());
        transaction.mvc().perform(post("/commit")).andExpect(status().isConflict());

        assertThatThrownBy(transaction::commit).isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(counter.items()).isEmpty();
    }

    @Test
    void aKeyedMethodUnderALockRunsOnce() {
        var options = GlobalTransactionOptions.DEFAULTS
                .withName("count")
                .withLocks("count")
                .withIdempotencyKey("key", "a");
        concordat.loseNextCommitResponse();
        assertThatThrownBy(() -> global.execute(options, transaction -> counter.add("a")))
                .isInstanceOf(UnknownOutcomeException.class);

        int repeated = global.execute(options, transaction -> counter.add("a"));

        assertThat(repeated).isEqualTo(1);
        assertThat(counter.items()).containsExactly("a");
    }

    @Test
    void aHandlerThatReturnsFalseIsRolledBackAndRetried() {
        global.execute(transaction -> {
            counter.hold();
            return counter.add("order");
        });

        await().untilAsserted(() -> assertThat(counter.items()).containsExactly("confirm 2", "order"));
    }

    @Test
    void aSagaKeepsItsOwnRules() {
        assertThatThrownBy(() -> global.execute(GlobalTransactionOptions.DEFAULTS.withSaga(), saga -> counter.add("a")))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("@Transactional");
    }
}
