package dev.concordat.participant.conflicts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.retry.TransientFailures;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.VotingRounds;
import dev.concordat.verification.support.Database;
import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.reactive.function.client.WebClient;

/** Tests {@link TransientFailures} with the conflicts and deadlocks of a database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConflictsContract {

    static final String SELL = "update seat set sold = sold + 1, version = version + 1 where id = ";

    private final StubCoordinator coordinator = new StubCoordinator();
    RunningNotes service;
    JdbcTemplate jdbc;
    private RestClient client;
    private ConflictsApplication.Methods methods;

    abstract RunningNotes start(StubCoordinator coordinator);

    /** Returns a login whose transaction survives a deadlock after {@link #protect}. */
    abstract Database rival();

    abstract void protect(JdbcTemplate rival);

    /** Returns a query that has a row while a session waits for a lock. */
    abstract String waits();

    @BeforeAll
    void start() {
        service = start(coordinator);
        service.execute("create table seat (id int primary key, version int not null, sold int not null)");
        service.execute("insert into seat values (1, 0, 0), (2, 0, 0), (3, 0, 0)");
        coordinator.respondWith(new VotingRounds(Map.of("stock", service)));
        jdbc = service.bean(JdbcTemplate.class);
        client = service.bean(RestClient.Builder.class).build();
        methods = service.bean(ConflictsApplication.Methods.class);
    }

    @AfterEach
    void releaseRows() {
        service.abortUnfinished();
    }

    @AfterAll
    void stop() {
        service.close();
        coordinator.close();
    }

    @ParameterizedTest
    @CsvSource({
        "serialization, throwing, 500",
        "serialization, catching, 404",
        "deadlock, catching, 409",
        "version, throwing, 400",
        "version, catching, 409"
    })
    void conflictOfACallIsTransientWithAnyStatus(String kind, String handler, int status) {
        Throwable thrown = failureOf(() -> call(handler, status, conflict(kind)));

        assertThat(TransientFailures.isTransient(thrown)).isTrue();
        assertThat(thrown)
                .isInstanceOfSatisfying(
                        RestClientResponseException.class,
                        error -> assertThat(Objects.requireNonNull(error.getResponseHeaders())
                                        .getFirst("Concordat-Call"))
                                .endsWith(";conflict=" + kind));
    }

    @ParameterizedTest
    @ValueSource(strings = {"throwing", "catching"})
    void conflictBehindASuccessIsTransient(String handler) {
        Throwable thrown = failureOf(() -> {
            call(handler, 200, this::failVersionCheck);
            call(() -> {});
        });

        assertThat(thrown).isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(TransientFailures.isTransient(thrown)).isTrue();
    }

    @Test
    void conflictPassesNestedCallsAndWrappersWithoutACause() {
        Throwable thrown = failureOf(() -> {
            assertThatThrownBy(() -> call("catching", 422, () -> call(() -> call(this::failSerialization))));
            throw new IllegalStateException("payment failed");
        });

        assertThat(thrown).hasMessage("payment failed");
        assertThat(TransientFailures.isTransient(thrown)).isTrue();
    }

    @Test
    void readOfAPlainRequestDuringAnUndecidedWriteCountsUntilItsEnd() {
        Runnable read = () -> jdbc.queryForList("select sold from seat where id = 3");
        Runnable write = () -> jdbc.update("update seat set sold = 0 where id = 3");
        Runnable sale = () -> service.execute(SELL + 3);
        Runnable writeBack = () -> Stream.of(read, sale, write).forEach(Runnable::run);
        Runnable plainRequests = () -> {
            assertThatThrownBy(() -> call("throwing", 409, writeBack))
                    .isInstanceOf(HttpClientErrorException.Conflict.class);
            Stream.of(read, sale, write).forEach(this::call);
        };

        run(GlobalTransactionOptions.DEFAULTS, () -> {
            call(() -> jdbc.update(SELL + 2));
            GlobalTransactionContext.outside(plainRequests).run();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"serialization", "version"})
    void initiatorsOwnConflictIsTransient(String kind) {
        assertThat(TransientFailures.isTransient(failureOf(conflict(kind)))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"throwing", "catching"})
    void businessFailureIsNotTransient(String handler) {
        Runnable duplicate = () -> methods.local(() -> jdbc.update("insert into seat values (1, 0, 0)"));
        Runnable soldOutAtTheRetry = () -> {
            assertThatThrownBy(this::failVersionCheck);
            methods.local(() -> {
                jdbc.queryForList("select sold from seat");
                throw new IllegalStateException("sold out");
            });
        };

        assertThat(Stream.of(duplicate, soldOutAtTheRetry).map(work -> failureOf(() -> call(handler, 409, work))))
                .hasOnlyElementsOfType(RestClientResponseException.class)
                .noneMatch(new TransientFailures());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void conflictOfAReactiveCallCountsUnlessAFallbackFollows(boolean fallback) {
        WebClient reactive = service.bean(WebClient.Builder.class).build();

        Throwable thrown = failureOf(() -> {
            assertThatThrownBy(() -> reactive.post()
                    .uri(url("throwing", 500, this::failVersionCheck))
                    .retrieve()
                    .toBodilessEntity()
                    .block());
            if (fallback) {
                call(() -> {});
            }
            throw new IllegalStateException("not served");
        });

        assertThat(thrown).hasMessage("not served");
        assertThat(TransientFailures.isTransient(thrown)).isEqualTo(!fallback);
    }

    @Test
    void conflictAfterACalleesIndependentCommitIsNotTransient() {
        Throwable thrown = failureOf(() -> {
            call(() -> run(
                    GlobalTransactionOptions.DEFAULTS.withPropagation(Propagation.REQUIRES_NEW),
                    () -> methods.local(() -> jdbc.update(SELL + 3))));
            call(this::failVersionCheck);
        });

        assertThat(thrown).isInstanceOf(RestClientResponseException.class);
        assertThat(TransientFailures.isTransient(thrown)).isFalse();
    }

    @Test
    void retryableRepeatsOnlyAConflict() {
        AtomicInteger attempts = new AtomicInteger();

        assertThatThrownBy(() -> methods.retrying(() -> call(() -> {
                    if (attempts.incrementAndGet() == 1) {
                        failVersionCheck();
                    }
                    throw new IllegalStateException("sold out");
                })))
                .isInstanceOf(RestClientResponseException.class);

        assertThat(attempts).hasValue(2);
    }

    private Runnable conflict(String kind) {
        return switch (kind) {
            case "serialization" -> this::failSerialization;
            case "deadlock" -> this::loseDeadlock;
            default -> this::failVersionCheck;
        };
    }

    private void failSerialization() {
        inLocalTransaction(TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> {
            jdbc.queryForList("select sold from seat");
            service.execute(SELL + 1);
            jdbc.update(SELL + 1);
        });
    }

    /** JPA checks the version after the method has returned. */
    private void failVersionCheck() {
        methods.local(() -> {
            service.bean(EntityManager.class).find(Seat.class, 1).sold++;
            service.execute(SELL + 1);
        });
    }

    private void loseDeadlock() {
        try (Connection connection = rival().connect()) {
            connection.setAutoCommit(false);
            JdbcTemplate rival = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            protect(rival);
            rival.update(SELL + 2);
            CompletableFuture<Integer> survivor = new CompletableFuture<>();
            try {
                inLocalTransaction(TransactionDefinition.ISOLATION_DEFAULT, () -> {
                    jdbc.update(SELL + 1);
                    var unused = survivor.completeAsync(() -> rival.update(SELL + 1), Thread::startVirtualThread);
                    await().until(() -> !service.query(waits()).isEmpty());
                    jdbc.update(SELL + 2);
                });
            } finally {
                survivor.join();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Without an annotation, only the failed statement shows the conflict. */
    void inLocalTransaction(int isolation, Runnable work) {
        TransactionTemplate local = new TransactionTemplate(service.bean(PlatformTransactionManager.class));
        local.setIsolationLevel(isolation);
        local.executeWithoutResult(status -> work.run());
    }

    private void call(Runnable work) {
        call("throwing", 500, work);
    }

    void call(String handler, int status, Runnable work) {
        client.post().uri(url(handler, status, work)).retrieve().toBodilessEntity();
    }

    private String url(String handler, int status, Runnable work) {
        return service.url("/" + handler + "/"
                + service.bean(ConflictsApplication.Calls.class).add(work) + "?status=" + status);
    }

    private Throwable failureOf(Runnable work) {
        return catchThrowable(() -> run(GlobalTransactionOptions.DEFAULTS, work));
    }

    void run(GlobalTransactionOptions options, Runnable work) {
        service.bean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            work.run();
            return true;
        });
    }
}
