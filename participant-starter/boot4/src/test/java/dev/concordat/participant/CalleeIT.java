package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.NotesApplication;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.PostgresServer;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

/** Tests code of a monolith in a service : exception handlers, locks and retries. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CalleeIT {

    private static final String LOCKS = "select pid from pg_locks where locktype = 'advisory' and objid = 7"
            + " and database = (select oid from pg_database where datname = current_database())";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final RunningNotes bank =
            RunningNotes.start(Application.class, PostgresServer.shared().createDatabase(), "bank", coordinator);
    private int transactions;
    private TransactionId transaction = nextId();

    @Configuration
    @Import({NotesApplication.class, Cards.class, Endpoints.class})
    static class Application {}

    /** A failure for which the service responds with {@link #status}. */
    static class Declined extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final int status;

        Declined(int status) {
            this.status = status;
        }
    }

    record Locked() {}

    /** The service's business methods. */
    static class Cards {

        private final List<Boolean> releases = new CopyOnWriteArrayList<>();
        private final JdbcTemplate jdbc;
        private final Notes notes;
        private final ApplicationEventPublisher events;

        Cards(JdbcTemplate jdbc, Notes notes, ApplicationEventPublisher events) {
            this.jdbc = jdbc;
            this.notes = notes;
            this.events = events;
        }

        @Transactional(noRollbackFor = Declined.class)
        public void recordWrongPin(int status) {
            notes.write("attempt");
            throw new Declined(status);
        }

        @Transactional(noRollbackFor = Declined.class)
        public void declineAfterReturning(boolean changesARow) {
            writeReturning(changesARow);
            throw new Declined(422);
        }

        public void writeReturning(boolean changesARow) {
            jdbc.queryForList(
                    "with added as (insert into note (text) select 'attempt' where ? returning text) select text from added",
                    changesARow);
        }

        @Transactional
        public void declineWithAnUndeclaredException() {
            notes.write("attempt");
            Cards.<RuntimeException>throwUndeclared(new TimeoutException());
        }

        @SuppressWarnings("unchecked") // As Kotlin and @SneakyThrows do.
        private static <E extends Exception> void throwUndeclared(Exception checked) throws E {
            throw (E) checked;
        }

        @Transactional(noRollbackFor = Declined.class)
        public void declineAfterReading() {
            notes.read();
            throw new Declined(422);
        }

        @Transactional
        public void declineAndRollBack() {
            notes.write("rolled back");
            throw new Declined(422);
        }

        @GlobalTransactional(propagation = Propagation.NOT_SUPPORTED)
        public void logIndependently() {
            notes.write("independent log");
        }

        @GlobalTransactional(propagation = Propagation.SUPPORTS)
        public void writeFallback() {
            notes.write("fallback");
        }

        @Transactional(isolation = Isolation.SERIALIZABLE)
        public void writeIfEmpty() {
            notes.write("after " + notes.read().size());
        }

        @Transactional
        public void lockUntilTheListener() {
            jdbc.execute("select pg_advisory_lock(7)");
            notes.write("locked");
            events.publishEvent(new Locked());
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        public void unlock(Locked event) {
            releases.add(Boolean.TRUE.equals(jdbc.queryForObject("select pg_advisory_unlock(7)", Boolean.class)));
        }

        @GlobalTransactional
        @Transactional
        public void lockUntilCompletion() {
            jdbc.execute("select pg_advisory_lock(7)");
            notes.write("locked");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    unlock(new Locked());
                }
            });
        }

        public List<Boolean> releases() {
            return releases;
        }
    }

    /** Exposes those methods to other services. */
    @RestController
    static class Endpoints {

        private final Cards cards;
        private final Notes notes;

        Endpoints(Cards cards, Notes notes) {
            this.cards = cards;
            this.notes = notes;
        }

        @PostMapping("/cards/{operation}")
        void call(@PathVariable("operation") String operation) {
            switch (operation) {
                case "pin-403" -> cards.recordWrongPin(403);
                case "pin-200" -> cards.recordWrongPin(200);
                case "returning" -> cards.declineAfterReturning(true);
                case "returning-nothing" -> cards.declineAfterReturning(false);
                case "undeclared" -> cards.declineWithAnUndeclaredException();
                case "reading" -> cards.declineAfterReading();
                case "rolling-back" -> cards.declineAndRollBack();
                case "serializable" -> cards.writeIfEmpty();
                case "locking" -> cards.lockUntilTheListener();
                default -> throw new UnsupportedOperationException(operation);
            }
        }

        @ExceptionHandler
        ResponseEntity<String> onDeclined(Declined declined) {
            return ResponseEntity.status(declined.status).body("declined");
        }

        @ExceptionHandler
        ResponseEntity<String> onUnsupported(UnsupportedOperationException unsupported) {
            switch (String.valueOf(unsupported.getMessage())) {
                case "logging" -> notes.write("joined log");
                case "logging-in-a-task" ->
                    CompletableFuture.runAsync(GlobalTransactionContext.wrap(() -> notes.write("joined log")))
                            .join();
                case "logging-with-a-query" -> cards.writeReturning(true);
                case "logging-independently" -> cards.logIndependently();
                case "falling-back" -> {
                    cards.writeFallback();
                    return ResponseEntity.ok("replaced");
                }
                default -> notes.read();
            }
            return ResponseEntity.badRequest().build();
        }
    }

    @AfterAll
    void stop() {
        coordinator.respondWith(request -> StubCoordinator.answering(request, "abort"));
        bank.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        bank.clear();
        bank.bean(Cards.class).releases().clear();

        coordinator.reset();

        transaction = nextId();
    }

    private TransactionId nextId() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        random[0] = (byte) ++transactions;
        return TransactionId.of(System.currentTimeMillis(), random);
    }

    @Test
    void errorStatusThatUndoesACommittedLocalTransactionAborts() throws Exception {
        var response = call("pin-403");

        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.headers().firstValue(AbortHeader.NAME).orElseThrow())
                .contains("branch-refused", "Declined", "success status", "NOT_SUPPORTED", "rollbackFor");
        assertThat(bank.notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"returning", "undeclared"})
    void writeByAQueryOrBeforeAnUndeclaredExceptionAbortsToo(String operation) {
        assertThat(call(operation).headers().firstValue(AbortHeader.NAME).orElseThrow())
                .contains("branch-refused", "rollbackFor");
        assertThat(bank.notes()).isEmpty();
    }

    @Test
    void successStatusKeepsThatLocalTransaction() throws Exception {
        assertThat(call("pin-200").statusCode()).isEqualTo(200);
        order("prepare");
        order("commit");

        assertThat(bank.notes()).containsExactly("attempt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reading", "rolling-back", "returning-nothing"})
    void errorStatusThatUndoesNoCommittedWriteDoesNotAbort(String operation) throws Exception {
        var response = call(operation);

        assertThat(response.statusCode()).isEqualTo(422);
        assertThat(response.headers().firstValue(AbortHeader.NAME)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"logging", "logging-in-a-task", "logging-with-a-query"})
    void exceptionHandlersUndeclaredWriteIsRefused(String operation) {
        HttpResponse<String> response = call(operation);

        assertThat(response.headers().map().toString()).contains("@ExceptionHandler", "NOT_SUPPORTED");
        assertThat(bank.notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"logging-independently", "only-reading"})
    void exceptionHandlerMayReadAndWriteIndependently(String operation) {
        HttpResponse<String> response = call(operation);
        order("abort");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.headers().map().toString()).doesNotContain("@ExceptionHandler");
        assertThat(bank.notes()).isEqualTo(operation.equals("only-reading") ? List.of() : List.of("independent log"));
    }

    @Test
    void exceptionHandlersDeclaredWriteJoins() {
        assertThat(call("falling-back").statusCode()).isEqualTo(200);
        order("prepare");
        assertThat(bank.notes()).isEmpty();
        order("commit");

        assertThat(bank.notes()).containsExactly("fallback");
    }

    @Test
    void serializationFailureAtThePrepareIsTransientForTheInitiator() throws Exception {
        try (Connection rival = bank.database().connect();
                Statement statement = rival.createStatement()) {
            statement.execute("begin isolation level serializable; select * from note");
            assertThat(call("serializable").statusCode()).isEqualTo(200);
            statement.execute("insert into note values ('rival'); commit");
        }
        String cause =
                new JsonMapper().readTree(order("prepare")).findValue("detail").asString();
        String problem = new JsonMapper()
                .createObjectNode()
                .put("type", "urn:concordat:problem:transaction-aborted")
                .put("reason", "vote-refused")
                .put("detail", "A participant refused (branch 1 refused: " + cause + ")")
                .toString();
        coordinator.respondWith(request -> request.path().endsWith("/commit")
                ? new StubCoordinator.Response(409, problem)
                : StubCoordinator.committing(request));

        assertThatThrownBy(() -> bank.bean(GlobalTransactionTemplate.class)
                        .execute(GlobalTransactionOptions.DEFAULTS, global -> {
                            bank.bean(Notes.class).write("initiator");
                            return true;
                        }))
                .hasMessageContainingAll("a conflict with another transaction", "SQLSTATE 40001")
                .isInstanceOfSatisfying(GlobalTransactionAbortedException.class, aborted -> {
                    assertThat(aborted.reason()).isEqualTo("vote-refused");
                    assertThat(aborted.isTransient()).isTrue();
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "abort"})
    void listenerReleasesTheSessionLockOfItsCall(String outcome) throws Exception {
        assertThat(call("locking").statusCode()).isEqualTo(200);
        order("prepare");
        assertThat(isLocked()).isTrue();

        order(outcome);
        coordinator.respondWith(request -> StubCoordinator.answering(request, outcome));

        await().until(() -> !bank.bean(Cards.class).releases().isEmpty());
        assertThat(bank.bean(Cards.class).releases()).containsExactly(true);
        assertThat(isLocked()).isFalse();
    }

    @Test
    void initiatorReleasesItsSessionLockAlthoughThePoolIsBusyDuringTheCommit() throws Exception {
        List<Connection> taken = new CopyOnWriteArrayList<>();
        coordinator.respondWith(request -> {
            if (request.path().endsWith("/commit")) {
                takeAllIdleConnections(taken);
            }
            return StubCoordinator.committing(request);
        });

        try {
            bank.bean(Cards.class).lockUntilCompletion();
        } finally {
            for (Connection connection : taken) {
                connection.close();
            }
        }

        assertThat(bank.bean(Cards.class).releases()).containsExactly(true);
        assertThat(isLocked()).isFalse();
    }

    /** Leaves the pool one connection, which has no lock. */
    private void takeAllIdleConnections(List<Connection> taken) {
        try {
            DataSource pool = bank.bean(DataSource.class);
            HikariDataSource hikari = pool.unwrap(HikariDataSource.class);
            while (hikari.getHikariPoolMXBean().getActiveConnections() < hikari.getMaximumPoolSize()) {
                taken.add(pool.getConnection());
            }
            for (Connection connection : taken) {
                if (!holdsLock(connection)) {
                    connection.close();
                    return;
                }
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean holdsLock(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet locks = statement.executeQuery(LOCKS + " and pid = pg_backend_pid()")) {
            return locks.next();
        }
    }

    private boolean isLocked() {
        return !bank.query(LOCKS).isEmpty();
    }

    private HttpResponse<String> call(String operation) {
        String header = "\"%s\";timeout=20000;branch=\"1\";prepare=on-request;rules=%s"
                .formatted(transaction, CallParameters.SINGLE_TRANSACTION);
        return bank.client().call("/cards/" + operation, header);
    }

    private String order(String order) {
        return bank.client().order(order, transaction.value(), "1");
    }
}
