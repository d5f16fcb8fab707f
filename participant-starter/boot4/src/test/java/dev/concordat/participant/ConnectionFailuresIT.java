package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.PostgresServer;
import java.io.EOFException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.PGConnection;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Tests that a transaction does not commit without work that had no connection, whatever the callee's response. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("slow")
class ConnectionFailuresIT {

    private final StubCoordinator coordinator = new StubCoordinator();
    private final RunningNotes service = RunningNotes.start(
            Application.class,
            PostgresServer.shared().createDatabase(),
            "notes",
            coordinator,
            "concordat.propagation.hosts=127.0.0.1",
            "concordat.participant.requires-new=independent",
            "spring.data.jpa.repositories.enabled=false",
            "spring.data.jdbc.repositories.enabled=false",
            "concordat.participant.drain=0s");
    private final Methods methods = service.bean(Methods.class);
    private final Faults faults = service.bean(Faults.class);
    private final JdbcTemplate jdbc = service.bean(JdbcTemplate.class);

    enum Fault {
        NONE,
        NO_CONNECTION,
        CLOSED_BY_SERVER
    }

    /** Holds the handler's work, and the fault of its thread's next connection. */
    @SuppressWarnings("ThreadLocalUsage") // There is one instance.
    static class Faults {
        final ThreadLocal<Fault> next = ThreadLocal.withInitial(() -> Fault.NONE);
        volatile Runnable handler = () -> {};
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Methods.class, Faults.class, Endpoint.class})
    static class Application {

        @Bean
        DataSource dataSource(DataSourceProperties properties, Faults faults) {
            DataSource server = new DriverManagerDataSource(
                    properties.determineUrl(),
                    String.valueOf(properties.getUsername()),
                    String.valueOf(properties.getPassword()));
            return new DelegatingDataSource(server) {
                @Override
                public Connection getConnection() throws SQLException {
                    Fault fault = faults.next.get();
                    faults.next.remove();
                    if (fault == Fault.NO_CONNECTION) {
                        throw new SQLException("the pool is exhausted");
                    }
                    Connection connection = super.getConnection();
                    if (fault == Fault.CLOSED_BY_SERVER) {
                        int pid = connection.unwrap(PGConnection.class).getBackendPID();
                        new JdbcTemplate(server).execute("select pg_terminate_backend(" + pid + ", 60000)");
                    }
                    return connection;
                }
            };
        }
    }

    static class Methods {

        @Transactional
        public void writable(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

        @Transactional(propagation = org.springframework.transaction.annotation.Propagation.REQUIRES_NEW)
        public void independent(Runnable work) {
            work.run();
        }

        @Transactional
        @ToleratesRollback
        public void optional(Runnable work) {
            work.run();
        }
    }

    @RestController
    record Endpoint(Faults faults) {

        @PostMapping("/work")
        void work() {
            faults.handler.run();
        }

        @ExceptionHandler({DataAccessException.class, TransactionException.class})
        String reportInTheBody() {
            return "failed";
        }

        /** Leaves an empty 200, as Spring MVC before 7.1 does if it takes an exception for a disconnect. */
        @ExceptionHandler(UncheckedIOException.class)
        void ignoreAsDisconnect() {}
    }

    @AfterAll
    void stop() {
        try (coordinator) {
            service.prepared().forEach(gid -> service.execute("rollback prepared '" + gid + "'"));
            service.close();
        }
    }

    private void write() {
        jdbc.update("insert into note values (gen_random_uuid())");
    }

    private void global(Prepare prepare, Runnable work) {
        service.bean(GlobalTransactionTemplate.class)
                .execute(GlobalTransactionOptions.DEFAULTS.withPrepare(prepare), transaction -> {
                    work.run();
                    return true;
                });
    }

    /** Calls the handler in a global transaction, and ignores the body of its response. */
    private void call(Prepare prepare, Fault fault, Runnable handler) {
        faults.handler = () -> {
            faults.next.set(fault);
            handler.run();
        };
        global(
                prepare,
                () -> service.bean(RestClient.Builder.class)
                        .build()
                        .post()
                        .uri(service.url("/work"))
                        .retrieve()
                        .toBodilessEntity());
    }

    static Stream<Arguments> cases() {
        return Stream.of(Prepare.ON_REQUEST, Prepare.ON_RETURN)
                .flatMap(prepare -> Stream.of(
                        Arguments.of(prepare, Fault.NO_CONNECTION), Arguments.of(prepare, Fault.CLOSED_BY_SERVER)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void caughtFailureOfAWritableTransactionAborts(Prepare prepare, Fault fault) {
        Runnable caught = () -> assertThatRuntimeException().isThrownBy(() -> methods.writable(this::write));

        assertThatThrownBy(() -> call(prepare, fault, caught)).isInstanceOf(GlobalTransactionAbortedException.class);
        faults.next.set(fault);
        assertThatThrownBy(() -> global(prepare, caught))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("Methods.writable");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void retryReplacesTheFailedAttempt(Prepare prepare, Fault fault) {
        RetryTemplate retries = new RetryTemplate(
                RetryPolicy.builder().maxRetries(1).delay(Duration.ZERO).build());
        TransactionTemplate template = service.bean(TransactionTemplate.class);
        int before = service.prepared().size();

        for (Runnable work : List.<Runnable>of(
                () -> methods.writable(this::write), () -> template.executeWithoutResult(status -> write()))) {
            global(prepare, () -> {
                faults.next.set(fault);
                AtomicInteger attempts = new AtomicInteger();
                retries.invoke(() -> {
                    attempts.incrementAndGet();
                    work.run();
                });
                assertThat(attempts).hasValue(2);
            });
        }

        // The stub coordinator delivers no orders.
        assertThat(service.prepared()).hasSize(before + 2);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void readOnlyIndependentAndOptionalWorkMayFail(Prepare prepare, Fault fault) {
        assertThatNoException()
                .isThrownBy(() -> call(prepare, fault, () -> methods.readOnly(() -> jdbc.execute("select 1"))));
        assertThatNoException().isThrownBy(() -> call(prepare, fault, () -> methods.independent(this::write)));
        assertThatNoException().isThrownBy(() -> call(prepare, fault, () -> methods.optional(this::write)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void statementCountsOnlyIfItsExceptionLeavesTheHandler(Prepare prepare, Fault fault) {
        Runnable query = () -> jdbc.execute("select 1");

        assertThatThrownBy(() -> call(prepare, fault, this::write))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThatThrownBy(() -> call(prepare, fault, query)).isInstanceOf(GlobalTransactionAbortedException.class);
        assertThatNoException()
                .isThrownBy(() ->
                        call(prepare, fault, () -> assertThatRuntimeException().isThrownBy(query::run)));
    }

    @Test
    void exceptionThatSpringTakesForADisconnectAborts() {
        assertThatThrownBy(() -> call(Prepare.ON_REQUEST, Fault.NONE, () -> {
                    throw new UncheckedIOException(new EOFException("the cache has closed its connection"));
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);
    }
}
