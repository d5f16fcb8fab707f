package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.NotesApplication;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/** Tests edge cases of a local transaction that a conversation holds open. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ConversationEdgeCasesIT {

    private static final Pattern BRANCH = Pattern.compile("\"branch\":\"([^\"]*)\"");

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes bank;
    private int transactions;
    private String transaction = "";

    /** The test application, with the beans for these edge cases. */
    @Configuration
    @Import({NotesApplication.class, Edges.class, Works.class})
    static class Application {

        /** This transaction manager supports savepoints. */
        @Bean
        PlatformTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }
    }

    /** Local transactions that run a callback in the middle. */
    static class Works {

        private final JdbcTemplate jdbc;

        Works(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void around(String text, Runnable work, boolean breaks) {
            jdbc.update("insert into note (text) values (?)", text);
            work.run();
            if (breaks) {
                try {
                    jdbc.update("insert into no_such_table values (1)");
                } catch (DataAccessException swallowed) {
                    // Careless code ignores the error, although the database has failed the whole transaction.
                }
            }
        }

        @Transactional(readOnly = true)
        public void reading(Runnable work) {
            jdbc.queryForList("select text from note");
            work.run();
        }

        @Transactional
        public void slowly(String text) {
            jdbc.update("insert into note (text) values (?)", text);
            pause.run();
        }
    }

    /** Runs in the middle of a call's work, so that a test can do something else meanwhile. */
    private static volatile Runnable pause = () -> {};

    /** Returns whether a thread is waiting for its turn in a held transaction. */
    private static boolean isCallWaiting() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().endsWith(".ConversationLock")
                        && frame.getMethodName().equals("await"));
    }

    private static void awaitLatch(CountDownLatch latch) {
        Awaitility.await().until(() -> latch.getCount() == 0);
    }

    /** Endpoints for other services. */
    @RestController
    static class Edges {

        private final Notes notes;
        private final Works works;
        private final RestClient http;
        private final DataSource source;

        Edges(Notes notes, Works works, RestClient http, DataSource source) {
            this.source = source;
            this.notes = notes;
            this.works = works;
            this.http = http;
        }

        @PostMapping("/call-then-write-then-fail/{port}/{text}")
        void callThenWriteThenFail(@PathVariable("port") int port, @PathVariable("text") String text) {
            http.post()
                    .uri("http://127.0.0.1:" + port + "/write/" + text + "-inner")
                    .retrieve()
                    .toBodilessEntity();
            notes.write(text + "-outer");
            throw new ResponseStatusException(HttpStatus.CONFLICT, "too bad");
        }

        @PostMapping("/slowly/{text}")
        void slowly(@PathVariable("text") String text) {
            works.slowly(text);
        }

        @PostMapping("/interleaved")
        void interleaved() throws SQLException {
            try (Connection one = source.getConnection();
                    Connection other = source.getConnection()) {
                one.setAutoCommit(false);
                other.setAutoCommit(false);
                insert(one, "a");
                insert(other, "b");
                insert(one, "c");
                other.commit();
                one.commit();
            }
        }

        private static void insert(Connection connection, String text) throws SQLException {
            try (PreparedStatement insert = connection.prepareStatement("insert into note (text) values (?)")) {
                insert.setString(1, text);
                insert.executeUpdate();
            }
        }

        @PostMapping("/length")
        int length(@RequestBody(required = false) byte @Nullable [] body) {
            notes.readInTransaction();
            return body == null ? 0 : body.length;
        }

        @PostMapping("/slowly-then-fail/{text}")
        void slowlyThenFail(@PathVariable("text") String text) {
            notes.write(text);
            pause.run();
            throw new ResponseStatusException(HttpStatus.CONFLICT, "too bad");
        }
    }

    @BeforeAll
    void start() {
        Database database = PostgresServer.shared().createDatabase();
        bank = RunningNotes.start(Application.class, database, "bank", coordinator, "concordat.participant.max-held=2");
        bank.execute("create schema other");
        bank.execute("create table other.note (text text primary key)");
    }

    @AfterAll
    void stop() {
        // A shutdown waits for the outcomes of listeners.
        coordinator.respondWith(request -> StubCoordinator.answering(request, "abort"));

        bank.close();
        coordinator.close();
    }

    @BeforeEach
    void newTransaction() {
        pause = () -> {};
        bank.clear();
        bank.execute("truncate other.note");
        coordinator.reset();
        byte[] random = new byte[10];
        random[9] = (byte) ++transactions;
        random[8] = 1;
        transaction = TransactionId.of(System.currentTimeMillis(), random).value();
    }

    /** Discards the session state that a test left in the pool. */
    @AfterEach
    void freshConnections() throws SQLException, IOException, InterruptedException {
        sendAborts();
        bank.bean(DataSource.class)
                .unwrap(HikariDataSource.class)
                .getHikariPoolMXBean()
                .softEvictConnections();
    }

    /**
     * Delivers the aborts as a coordinator would. A held transaction would otherwise block the next test with its locks
     * until it times out.
     */
    private void sendAborts() throws IOException, InterruptedException {
        for (StubCoordinator.Request request : coordinator.decisions()) {
            if (request.path().endsWith("/abort")) {
                transaction = request.path().split("/", -1)[3];
                for (MatchResult branch :
                        BRANCH.matcher(request.body()).results().toList()) {
                    order("abort", branch.group(1));
                }
            }
        }
    }

    private JdbcTemplate jdbc() {
        return bank.bean(JdbcTemplate.class);
    }

    private void write(String text) {
        jdbc().update("insert into note (text) values (?)", text);
    }

    private TransactionTemplate local() {
        return new TransactionTemplate(bank.bean(PlatformTransactionManager.class));
    }

    private void post(String path) {
        bank.bean(RestClient.class).post().uri(bank.url(path)).retrieve().toBodilessEntity();
    }

    /**
     * Runs a conversation as its initiator. The stub coordinator commits without a voting round, so this method
     * requests the held branch's vote.
     */
    private void conversation(Runnable work) throws IOException, InterruptedException {
        bank.bean(Journeys.class).inConversation(work);
        StubCoordinator.Request decision = coordinator.decisions().get(0);
        transaction = decision.path()
                .substring("/v1/transactions/".length())
                .replace("/commit", "")
                .replace("/abort", "");
        Matcher branches = Pattern.compile("\"branch\":\"([^\"]*)\"").matcher(decision.body());
        while (branches.find()) {
            if (order("prepare", branches.group(1)).contains("\"result\":\"prepared\"")) {
                order("commit", branches.group(1));
            }
        }
    }

    @Test
    void savepointBeforeTheFirstStatementKeepsEarlierWork() throws Exception {
        conversation(() -> {
            local().executeWithoutResult(status -> {
                status.createSavepoint();
                write("a");
            });
            local().executeWithoutResult(status -> {
                Object mark = status.createSavepoint();
                write("b");
                status.rollbackToSavepoint(mark);
                write("c");
            });
        });

        assertThat(bank.notes()).containsExactly("a", "c");
    }

    @Test
    void laterLocalTransactionMayStartWithNestedWork() throws Exception {
        TransactionTemplate nested = local();
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        conversation(() -> {
            bank.bean(Notes.class).write("a");
            local().executeWithoutResult(status -> {
                nested.executeWithoutResult(inner -> write("b"));
                write("c");
            });
        });

        assertThat(bank.notes()).containsExactly("a", "b", "c");
    }

    @Test
    void sessionKeepsItsNameAfterARollbackToItsFirstSavepoint() throws Exception {
        conversation(() -> {
            local().executeWithoutResult(status -> {
                Object mark = status.createSavepoint();
                write("a");
                status.rollbackToSavepoint(mark);
                write("b");
            });
            assertThat(sessions()).hasSize(1);
        });
    }

    @Test
    void writeDuringAFailingInnerCallIsNotSilentlyLost() throws Exception {
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch written = new CountDownLatch(1);
        pause = () -> {
            inside.countDown();
            Awaitility.await().until(() -> written.getCount() == 0 || isCallWaiting());
        };
        Throwable aborted = catchThrowable(() -> conversation(() -> {
            bank.bean(Notes.class).write("first");
            local().executeWithoutResult(status -> {
                write("a");
                Runnable failing = () -> assertThatThrownBy(() -> post("/slowly-then-fail/inner"))
                        .isNotNull();
                CompletableFuture<Void> inner = CompletableFuture.runAsync(GlobalTransactionContext.wrap(failing));
                awaitLatch(inside);
                write("b");
                written.countDown();
                inner.join();
            });
        }));

        if (aborted == null) {
            assertThat(bank.notes()).containsExactly("a", "b", "first");
        } else {
            assertThat(aborted).isInstanceOf(GlobalTransactionAbortedException.class);
        }
    }

    @Test
    void writeConcurrentWithAFailingCallIsNotSilentlyLost() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch written = new CountDownLatch(1);
        pause = () -> {
            inside.countDown();
            Awaitility.await().until(() -> written.getCount() == 0 || isCallWaiting());
        };
        Throwable aborted = catchThrowable(() -> conversation(() -> {
            bank.bean(Notes.class).write("first");
            Runnable work = () -> local().executeWithoutResult(status -> {
                write("a");
                begun.countDown();
                awaitLatch(inside);
                write("b");
                written.countDown();
            });
            CompletableFuture<Void> concurrent = CompletableFuture.runAsync(GlobalTransactionContext.wrap(work));
            awaitLatch(begun);
            Throwable unused = catchThrowable(() -> post("/slowly-then-fail/c"));
            concurrent.join();
        }));

        if (aborted == null) {
            assertThat(bank.notes()).containsExactly("a", "b", "first");
        } else {
            assertThat(aborted).isInstanceOf(GlobalTransactionAbortedException.class);
        }
    }

    @Test
    void successfulCallIsNotLostWithAnEnclosingSavepoint() throws Exception {
        Throwable aborted = catchThrowable(() -> conversation(() -> local().executeWithoutResult(status -> {
            write("a");
            Object mark = status.createSavepoint();
            post("/write/inner");
            status.rollbackToSavepoint(mark);
        })));

        if (aborted == null) {
            assertThat(bank.notes()).as("the call was told 200").containsExactly("a", "inner");
        } else {
            assertThat(aborted).isInstanceOf(GlobalTransactionAbortedException.class);
        }
    }

    @Test
    void successfulCallIsNotLostWhenALocalTransactionIsRetried() throws Exception {
        Works works = bank.bean(Works.class);
        Throwable aborted = catchThrowable(() -> conversation(() -> {
            bank.bean(Notes.class).write("first");
            Throwable unused = catchThrowable(() -> works.around("a", () -> post("/write/inner"), true));
            works.around("a", () -> {}, false);
        }));

        if (aborted == null) {
            assertThat(bank.notes()).as("the call was told 200").containsExactly("a", "first", "inner");
        } else {
            assertThat(aborted).isInstanceOf(GlobalTransactionAbortedException.class);
        }
    }

    @Test
    void failedCallUndoesTheCallsThatPrecededItsOwnWork() throws Exception {
        Throwable aborted = catchThrowable(() -> conversation(() -> {
            Throwable unused = catchThrowable(() -> post("/call-then-write-then-fail/" + bank.port() + "/a"));
            post("/write/b");
        }));

        if (aborted == null) {
            assertThat(bank.notes()).as("the call was told 409").containsExactly("b");
        } else {
            assertThat(aborted).isInstanceOf(GlobalTransactionAbortedException.class);
        }
    }

    @Test
    void workThatSetsADifferentSchemaRunsThere() throws Exception {
        conversation(() -> {
            bank.bean(Notes.class).write("a");
            writeIn("other", "b");
        });

        assertThat(bank.notes()).containsExactly("a");
        assertThat(bank.query("select text from other.note")).containsExactly("b");
    }

    @Test
    void workInTheSameSchemaSharesOneConversation() throws Exception {
        conversation(() -> {
            writeIn("other", "a");
            writeIn("other", "b");
        });

        assertThat(bank.query("select text from other.note order by text")).containsExactly("a", "b");
    }

    @Test
    void workWithoutASchemaDoesNotInheritTheFirstCallsSchema() throws Exception {
        conversation(() -> {
            writeIn("other", "a");
            bank.bean(Notes.class).write("b");
        });

        assertThat(bank.notes()).containsExactly("b");
        assertThat(bank.query("select text from other.note")).containsExactly("a");
    }

    @Test
    void resetSchemaDoesNotLeakIntoThePool() throws Exception {
        conversation(() -> writeIn("other", "a"));

        List<Connection> all = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                all.add(bank.bean(DataSource.class).getConnection());
            }
            for (Connection connection : all) {
                assertThat(connection.getSchema()).isEqualTo("public");
            }
        } finally {
            for (Connection connection : all) {
                connection.close();
            }
        }
    }

    /** Switches the schema as schema-per-tenant connection providers do. */
    private void writeIn(String schema, String text) {
        try (Connection connection = bank.bean(DataSource.class).getConnection()) {
            connection.setSchema(schema);
            connection.setAutoCommit(false);
            try (PreparedStatement insert = connection.prepareStatement("insert into note (text) values (?)")) {
                insert.setString(1, text);
                insert.executeUpdate();
            }
            connection.commit();
            connection.setAutoCommit(true);
            connection.setSchema("public");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void returningAConnectionDoesNotCommitUnwrappedWork() throws Exception {
        Throwable failed = catchThrowable(() -> bank.bean(Journeys.class).inConversation(() -> {
            bank.bean(Notes.class).write("a");
            try (Connection connection = bank.bean(DataSource.class).getConnection()) {
                CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
                connection.setAutoCommit(false);
                copies.copyIn("copy note from stdin", new StringReader("copied\n"));
                connection.commit();
            } catch (SQLException | IOException e) {
                throw new IllegalStateException(e);
            }
            throw new IllegalArgumentException("changed my mind");
        }));

        assertThat(failed).isNotNull();
        assertThat(bank.notes()).as("the transaction was aborted").isEmpty();
    }

    @Test
    void unwrappedWorkRollsBackWithItsLaterLocalTransaction() throws Exception {
        Throwable aborted = catchThrowable(() -> conversation(() -> {
            try (Connection connection = bank.bean(DataSource.class).getConnection()) {
                connection.setAutoCommit(false);
                CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
                copies.copyIn("copy note from stdin", new StringReader("a\n"));
                connection.commit();
                copies.copyIn("copy note from stdin", new StringReader("b\n"));
                connection.rollback();
            } catch (SQLException | IOException e) {
                throw new IllegalStateException(e);
            }
        }));

        if (aborted == null) {
            assertThat(bank.notes()).as("b was rolled back").containsExactly("a");
        }
    }

    @Test
    void twoLocalTransactionsOfOneThreadDoNotDeadlock() throws Exception {
        long since = System.nanoTime();

        call("/interleaved", "1", Duration.ofSeconds(6));

        order("abort", "1");
        assertThat(Duration.ofNanos(System.nanoTime() - since)).isLessThan(Duration.ofSeconds(4));
    }

    @Test
    void forwardsAnHttp2BodyOfUnknownLength() throws Exception {
        coordinator.respondWith(request -> request.path().equals("/v1/participants")
                ? new StubCoordinator.Response(
                        200,
                        "{\"participants\":[{\"participant\":\"bank\",\"instances\":[{\"instance\":\"" + instance()
                                + "\",\"url\":\"" + bank.url("/concordat") + "\",\"up\":true}]}]}")
                : StubCoordinator.committing(request));
        try (RunningNotes other = RunningNotes.start(
                Application.class, bank.database(), "bank", coordinator, "server.http2.enabled=true")) {
            call("/write/a", "1", Duration.ofSeconds(20));
            HttpClient http = HttpClient.newHttpClient();
            http.send(HttpRequest.newBuilder(URI.create(other.url("/idle"))).build(), BodyHandlers.ofString());

            HttpResponse<String> forwarded = http.send(
                    HttpRequest.newBuilder(URI.create(other.url("/length")))
                            .header(
                                    "Concordat-Transaction",
                                    "\"" + transaction
                                            + "\";timeout=20000;branch=\"2\";prepare=on-request;rules=single-transaction")
                            .header("Content-Type", "application/octet-stream")
                            .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[500])))
                            .build(),
                    BodyHandlers.ofString());

            order("abort", "1");
            assertThat(forwarded.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(forwarded.body()).isEqualTo("500");
        }
    }

    /** Returns an instance name with the suffix that appears in the session's name. */
    private String instance() {
        return "any-" + sessions().get(0).replaceAll(".* ", "");
    }

    @Test
    void callInsideAReadOnlyCallMayWrite() throws Exception {
        conversation(() -> {
            bank.bean(Notes.class).write("a");
            bank.bean(Works.class).reading(() -> post("/write/b"));
        });

        assertThat(bank.notes()).containsExactly("a", "b");
    }

    @Test
    void callInProgressReportsTheTimeout() throws Exception {
        pause = () -> Awaitility.await().until(() -> sessions().isEmpty());
        HttpResponse<String> late = call("/slowly/a", "1", Duration.ofMillis(500));

        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(late.body()).contains("it timed out");
    }

    @Test
    void waitingCallStartsANewTransactionWhenTheFirstCallFails() throws Exception {
        pause = () -> Awaitility.await().until(ConversationEdgeCasesIT::isCallWaiting);
        CompletableFuture<HttpResponse<String>> first =
                bank.client().callAsync("/slowly-then-fail/a", header("1", Duration.ofSeconds(20)));
        await().until(() -> sessions().size() == 1);

        HttpResponse<String> second = call("/write/b", "2", Duration.ofSeconds(20));

        assertThat(first.join().statusCode()).isEqualTo(409);
        assertThat(second.statusCode()).isEqualTo(200);
        String begunAnew = Stream.of(second.headers()
                        .firstValue("Concordat-Branches")
                        .orElseThrow()
                        .split(", "))
                .filter(item -> item.contains(";instance="))
                .findFirst()
                .orElseThrow()
                .split("\"", 3)[1];
        order("abort", begunAnew);
        assertThat(sessions()).isEmpty();
    }

    @Test
    void retryOfAFailedCallIsExecutedOnce() throws Exception {
        call("/write/a", "1", Duration.ofSeconds(20));
        call("/write-then-fail/b", "2", Duration.ofSeconds(20));

        assertThat(call("/write/b", "2", Duration.ofSeconds(20)).statusCode()).isEqualTo(200);

        order("prepare", "1");
        order("commit", "1");
        assertThat(bank.notes()).containsExactly("a", "b");
    }

    private List<String> sessions() {
        return bank.query("select application_name from pg_stat_activity where datname = current_database()"
                + " and application_name like 'held %' and state like 'idle in transaction%'");
    }

    private HttpResponse<String> call(String path, String branch, Duration left) {
        return bank.client().call(path, header(branch, left));
    }

    private String header(String branch, Duration left) {
        return "\"%s\";timeout=%d;branch=\"%s\";prepare=on-request;rules=single-transaction"
                .formatted(transaction, left.toMillis(), branch);
    }

    private String order(String order, String branch) {
        return bank.client().order(order, transaction, branch);
    }
}
