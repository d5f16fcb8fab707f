package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.NotesApplication;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.PostgresServer;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Tests that the attributes of {@code @Transactional} apply to each call of a conversation, as they do outside one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ConversationRulesIT {

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes bank;
    private int transactions;
    private String transaction = "";

    @Configuration
    @Import({NotesApplication.class, Rules.class, Endpoints.class})
    static class Application {}

    /** Methods that set attributes of {@code @Transactional}. */
    static class Rules {

        private final JdbcTemplate jdbc;
        private final Notes notes;

        Rules(JdbcTemplate jdbc, Notes notes) {
            this.jdbc = jdbc;
            this.notes = notes;
        }

        @Transactional
        public void withIndependentAudit(String text) {
            notes.write(text);
            notes.audit(text + "-audit");
        }

        @Transactional(readOnly = true)
        public void onlyReading(String text) {
            jdbc.update("insert into note (text) values (?)", text);
        }

        @Transactional(readOnly = true)
        public void looking() {
            notes.read();
        }

        @Transactional(timeout = 1)
        public void hurried(String text) {
            jdbc.update("insert into note (text) values (?)", text);
            jdbc.execute("select pg_sleep(10)");
        }

        @Transactional(isolation = Isolation.SERIALIZABLE)
        public String serializable() {
            return String.valueOf(jdbc.queryForObject("select current_setting('transaction_isolation')", String.class));
        }

        @Transactional
        public void violatingLater(String text) {
            jdbc.update("insert into strict_note (text) values (?), (?)", text, text);
        }
    }

    /** Exposes those methods to other services. */
    @RestController
    static class Endpoints {

        final CompletableFuture<@Nullable Void> entered = new CompletableFuture<>();
        final CompletableFuture<@Nullable Void> released = new CompletableFuture<>();
        private final Rules rules;
        private final Notes notes;

        Endpoints(Rules rules, Notes notes) {
            this.rules = rules;
            this.notes = notes;
        }

        @PostMapping("/delayed/{text}")
        void delayed(@PathVariable("text") String text) {
            entered.complete(null);
            released.join();
            notes.write(text);
        }

        @PostMapping("/rules/{rule}/{text}")
        String call(@PathVariable("rule") String rule, @PathVariable("text") String text) {
            switch (rule) {
                case "audited" -> rules.withIndependentAudit(text);
                case "looking" -> rules.looking();
                case "reading" -> rules.onlyReading(text);
                case "hurried" -> rules.hurried(text);
                case "violating" -> rules.violatingLater(text);
                default -> {
                    return rules.serializable();
                }
            }
            return "done";
        }
    }

    @BeforeAll
    void start() {
        bank = RunningNotes.start(
                Application.class,
                PostgresServer.shared().createDatabase(),
                "bank",
                coordinator,
                "concordat.participant.requires-new=independent");
    }

    @AfterAll
    void stop() {
        // A shutdown waits for the outcomes of listeners.
        coordinator.respondWith(request -> StubCoordinator.answering(request, "abort"));

        bank.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        bank.clear();
        newTransaction();
    }

    private void newTransaction() {
        byte[] random = new byte[10];
        random[9] = (byte) ++transactions;
        random[8] = 2;
        transaction = TransactionId.of(System.currentTimeMillis(), random).value();
    }

    @Test
    void independentLocalTransactionSurvivesTheAbort() throws Exception {
        assertThat(call("/write/a", "1").statusCode()).isEqualTo(200);
        assertThat(call("/rules/audited/b", "2").statusCode()).isEqualTo(200);

        order(bank, "abort");

        assertThat(bank.notes()).containsExactly("b-audit");
    }

    @Test
    void readOnlyMethodCannotWriteButTheNextCallCan() throws Exception {
        call("/write/a", "1");
        HttpResponse<String> refused = call("/rules/reading/b", "2");
        assertThat(call("/rules/looking/-", "3").statusCode()).isEqualTo(200);
        assertThat(call("/write/c", "4").statusCode()).isEqualTo(200);
        order(bank, "prepare");
        order(bank, "commit");

        assertThat(refused.statusCode()).isEqualTo(500);
        assertThat(bank.notes()).containsExactly("a", "c");
    }

    @Test
    void methodTimeoutAppliesOnlyToItsCall() throws Exception {
        call("/write/a", "1");
        HttpResponse<String> late = call("/rules/hurried/b", "2");
        assertThat(call("/write/c", "3").statusCode()).isEqualTo(200);
        order(bank, "prepare");
        order(bank, "commit");

        assertThat(late.statusCode()).isEqualTo(500);
        assertThat(bank.notes()).containsExactly("a", "c");
    }

    @Test
    void firstCallDeterminesTheIsolationLevel() throws Exception {
        assertThat(call("/rules/serializable/-", "1").body()).isEqualTo("serializable");
        order(bank, "abort");

        newTransaction();
        call("/write/a", "1");
        assertThat(call("/rules/serializable/-", "2").body())
                .contains("branch-refused", "SERIALIZABLE", "READ_COMMITTED");
        order(bank, "abort");
    }

    @Test
    void deferredConstraintIsCheckedAtTheVote() throws Exception {
        call("/write/a", "1");
        assertThat(call("/rules/violating/b", "2").statusCode()).isEqualTo(200);

        assertThat(order(bank, "prepare")).contains("\"result\":\"refused\"");
        assertThat(bank.prepared()).isEmpty();
        assertThat(bank.notes()).isEmpty();
    }

    @Test
    void rollingBackASuccessfulCallForcesAnAbort() {
        TransactionTemplate local = new TransactionTemplate(bank.bean(PlatformTransactionManager.class));

        assertThatThrownBy(() -> bank.bean(Journeys.class).inConversation(() -> {
                    bank.bean(Notes.class).write("a");
                    Runnable rolledBack = () -> local.executeWithoutResult(status -> {
                        bank.bean(Notes.class).write("c");
                        bank.bean(RestClient.class)
                                .post()
                                .uri(bank.url("/write/b"))
                                .retrieve()
                                .toBodilessEntity();
                        status.setRollbackOnly();
                    });
                    GlobalTransactionContext.toleratingRollback(() -> {
                        rolledBack.run();
                        return "";
                    });
                }))
                .isInstanceOfSatisfying(
                        GlobalTransactionAbortedException.class,
                        thrown -> assertThat(thrown.reason()).isEqualTo("undone-inner-work"));
    }

    @Test
    void gracefulShutdownAwaitsTheVoteAndAnotherInstanceFinishes() throws Exception {
        RunningNotes leaving = RunningNotes.start(
                Application.class, bank.database(), "bank", coordinator, "concordat.participant.drain=20s");
        call(leaving, "/write/a", "1");

        CompletableFuture<Void> stop = CompletableFuture.runAsync(leaving::close);
        assertRejectsNewTransaction(leaving);
        String vote = order(leaving, "prepare");

        assertThat(vote).contains("\"result\":\"prepared\"");
        assertThat(order(bank, "commit")).contains("\"result\":\"done\"");
        reportCommitted();
        stop.join();
        assertThat(bank.notes()).containsExactly("a");
    }

    /** The call has no conversation when the shutdown begins, and the vote comes after the call has returned. */
    @Test
    void gracefulShutdownAwaitsARunningCallAndItsVote() throws Exception {
        RunningNotes leaving = RunningNotes.start(Application.class, bank.database(), "bank", coordinator);
        Endpoints endpoints = leaving.bean(Endpoints.class);
        String header = header("1");
        CompletableFuture<HttpResponse<String>> running = CompletableFuture.supplyAsync(
                () -> leaving.client().call("/delayed/a", header), task -> new Thread(task).start());
        endpoints.entered.get(1, TimeUnit.MINUTES);

        Thread stop = new Thread(leaving::close);
        stop.start();
        assertRejectsNewTransaction(leaving);
        endpoints.released.complete(null);

        assertThat(running.join().statusCode()).isEqualTo(200);
        assertThat(call(leaving, "/write/b", "2").statusCode()).isEqualTo(200);
        assertThat(order(leaving, "prepare")).contains("\"result\":\"prepared\"");
        assertThat(order(bank, "commit")).contains("\"result\":\"done\"");
        reportCommitted();
        stop.join();
        assertThat(bank.notes()).containsExactly("a", "b");
    }

    @Test
    void callThatArrivesAfterItsAbortOpensNoBranch() {
        assertThat(order(bank, "abort")).contains("\"result\":\"done\"");

        HttpResponse<String> late = call("/write/a", "1");

        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(late.body()).contains("it is aborted");
        assertThat(bank.unfinished()).isEmpty();
    }

    /** Waits until the instance rejects a new transaction, which shows that it is shutting down. */
    private void assertRejectsNewTransaction(RunningNotes leaving) {
        String ours = transaction;
        await().atMost(Duration.ofSeconds(10)).until(() -> {
            newTransaction();
            HttpResponse<String> response = call(leaving, "/write/late", "1");
            order(leaving, "abort");
            return response.statusCode() == 503 && response.body().contains("this instance is shutting down");
        });
        transaction = ours;
    }

    private HttpResponse<String> call(String path, String branch) {
        return call(bank, path, branch);
    }

    private HttpResponse<String> call(RunningNotes target, String path, String branch) {
        return target.client().call(path, header(branch));
    }

    /** Makes the coordinator report the current transaction as committed, which the listeners of its calls wait for. */
    private void reportCommitted() {
        String committed = transaction;
        coordinator.respondWith(request ->
                StubCoordinator.answering(request, inquiry -> inquiry.contains(committed) ? "commit" : "pending"));
    }

    private String header(String branch) {
        return "\"%s\";timeout=20000;branch=\"%s\";prepare=on-request;rules=single-transaction"
                .formatted(transaction, branch);
    }

    private String order(RunningNotes target, String order) {
        return target.client().order(order, transaction, "1");
    }
}
