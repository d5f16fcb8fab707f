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
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.http.HttpStatusCode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.reactive.function.client.WebClient;
import tools.jackson.databind.json.JsonMapper;

/** Tests {@link TransientFailures} with the conflicts and deadlocks of a database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConflictsContract {

    static final String SELL = "update seat set sold = sold + 1, version = version + 1 where id = ";

    private final StubCoordinator coordinator = new StubCoordinator();
    RunningNotes service;
    JdbcTemplate jdbc;
    private RestClient client;
    private ConflictsApplication.Methods methods;
    private Ticket.Mapper mapper;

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
        service.execute("create table ticket (id int primary key, sold int not null)");
        service.execute("insert into ticket values (1, 0)");
        coordinator.respondWith(this::decide);
        jdbc = service.bean(JdbcTemplate.class);
        client = service.bean(RestClient.Builder.class).build();
        methods = service.bean(ConflictsApplication.Methods.class);
        Configuration myBatis = new Configuration(
                new Environment("stock", new SpringManagedTransactionFactory(), service.bean(DataSource.class)));
        myBatis.addMapper(Ticket.Mapper.class);
        mapper = new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(myBatis)).getMapper(Ticket.Mapper.class);
    }

    /** Also delivers a commit, so that the next buyer gets the row. */
    private StubCoordinator.Response decide(StubCoordinator.Request request) {
        StubCoordinator.Response response = new VotingRounds(Map.of("stock", service)).apply(request);
        if (request.path().endsWith("/commit") && response.status() == 200) {
            String transaction = request.path().split("/", -1)[3];
            JsonMapper.shared()
                    .readTree(request.body())
                    .path("branches")
                    .forEach(branch -> service.client()
                            .order("commit", transaction, branch.path("branch").asString()));
        }
        return response;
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

    @ParameterizedTest
    @CsvSource({
        "sql, throwing, 500",
        "sql, catching, 409",
        "sql, catching, 200",
        "mybatis, catching, 500",
        "mybatis, throwing, 409",
        "mybatis, throwing, 200",
        "hibernate, throwing, 500",
        "hibernate, catching, 409",
        "hibernate, catching, 200"
    })
    void retriesOfRefusedUpdatesCountEveryBuyer(String library, String handler, int status) throws Exception {
        int buyers = 3;
        service.execute("update ticket set sold = 0");
        AtomicInteger reads = new AtomicInteger();
        Runnable awaitOtherReads = () -> {
            reads.incrementAndGet();
            await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> reads.get() >= buyers);
        };
        Callable<Object> buy = Executors.callable(GlobalTransactionContext.outside(() -> methods.retrying(
                () -> callAndCheck(handler, status, () -> methods.local(sale(library, awaitOtherReads))))));

        try (ExecutorService threads = Executors.newFixedThreadPool(buyers)) {
            for (Future<Object> purchase : threads.invokeAll(Collections.nCopies(buyers, buy))) {
                purchase.get();
            }
        }

        assertThat(service.query("select sold from ticket")).containsExactly("3");
        assertThat(reads).hasValueGreaterThanOrEqualTo(2 * buyers - 1);
    }

    @Test
    void refusalThatALocalTransactionCatchesIsTransientBehindASuccess() {
        Throwable thrown = failureOf(() -> {
            call(() -> methods.local(() -> assertThatThrownBy(this::loseUpdate)));
            throw new IllegalStateException("the body has an error code");
        });

        assertThat(thrown).hasMessage("the body has an error code");
        assertThat(TransientFailures.isTransient(thrown)).isTrue();
    }

    @Test
    void conflictPassesAServiceThatTurnsItIntoAnErrorBody() {
        Throwable thrown = failureOf(() -> callAndCheck("catching", 200, () -> call(this::failVersionCheck)));

        assertThat(thrown).hasMessage(ConflictsApplication.ERROR);
        assertThat(TransientFailures.isTransient(thrown)).isTrue();
    }

    @Test
    void queryOutsideALocalTransactionOvercomesAConflict() {
        Throwable thrown = failureOf(() -> call("catching", 409, () -> {
            assertThatThrownBy(() -> methods.local(this::loseUpdate));
            jdbc.queryForList("select sold from ticket");
            throw new IllegalStateException("sold out");
        }));

        assertThat(thrown).isInstanceOf(RestClientResponseException.class);
        assertThat(TransientFailures.isTransient(thrown)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"thrown, true", "replaced, true", "overcome, false"})
    void refusalInATccTryIsTransient(String handling, boolean expected) {
        methods.onTry(() -> {
            try {
                loseUpdate();
            } catch (ConcurrencyFailureException refused) {
                if (handling.equals("overcome")) {
                    jdbc.queryForList("select sold from ticket");
                }
                throw handling.equals("thrown") ? refused : new IllegalStateException("not reserved");
            }
        });

        Throwable thrown = failureOf(() -> call("catching", 409, methods::reserve));

        assertThat(thrown).isInstanceOf(RestClientResponseException.class);
        assertThat(TransientFailures.isTransient(thrown)).isEqualTo(expected);
    }

    @Test
    void constantOfAStatusHandlerIsTransientOnlyAfterAConflict() {
        RuntimeException constant = new IllegalStateException("not served");
        Stream<Runnable> works = Stream.of(this::failVersionCheck, () -> {
            throw new IllegalStateException("sold out");
        });

        Stream<Throwable> failures = works.map(work -> failureOf(() -> client.post()
                .uri(url("throwing", 409, work))
                .retrieve()
                .onStatus(HttpStatusCode::isError, (request, response) -> {
                    throw constant;
                })
                .toBodilessEntity()));

        assertThat(failures.map(TransientFailures::isTransient)).containsExactly(true, false);
        assertThat(constant).hasNoSuppressedExceptions();
    }

    /** Reads the count and writes it back. Hibernate writes during the local commit. */
    private Runnable sale(String library, Runnable afterRead) {
        return switch (library) {
            case "sql" ->
                () -> {
                    int sold = Objects.requireNonNull(
                            jdbc.queryForObject("select sold from ticket where id = 1", Integer.class));
                    afterRead.run();
                    jdbc.update("update ticket set sold = ? where id = 1", sold + 1);
                };
            case "mybatis" ->
                () -> {
                    int sold = mapper.sold();
                    afterRead.run();
                    mapper.save(sold + 1);
                };
            default ->
                () -> {
                    service.bean(EntityManager.class).find(Ticket.class, 1).sold++;
                    afterRead.run();
                };
        };
    }

    private void loseUpdate() {
        sale("sql", () -> service.execute("update ticket set sold = sold + 5")).run();
    }

    private void callAndCheck(String handler, int status, Runnable work) {
        String body = client.post().uri(url(handler, status, work)).retrieve().body(String.class);
        if (ConflictsApplication.ERROR.equals(body)) {
            throw new IllegalStateException(body);
        }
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
            // Closing it waits for the survivor, if that has started.
            try (ExecutorService survivor = Executors.newVirtualThreadPerTaskExecutor()) {
                inLocalTransaction(TransactionDefinition.ISOLATION_DEFAULT, () -> {
                    jdbc.update(SELL + 1);
                    survivor.execute(() -> rival.update(SELL + 1));
                    await().until(() -> !service.query(waits()).isEmpty());
                    jdbc.update(SELL + 2);
                });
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
