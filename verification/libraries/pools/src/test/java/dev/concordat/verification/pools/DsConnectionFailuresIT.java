package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.ToleratesRollback;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests local transactions whose dynamic source has no working connection, or is overloaded. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("campaign")
class DsConnectionFailuresIT {

    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
    private final Database orders = RoutedDatabases.create(Server.MARIADB);
    private final Database stock = RoutedDatabases.create(Server.MARIADB);
    private final ConfigurableApplicationContext context = RoutedShop.start(RoutedShop.arguments(
            coordinator.url(),
            Map.of("master", orders),
            "spring.main.sources=" + OptionalWork.class.getName(),
            "concordat.participant.max-held=1",
            "concordat.await-completion=1m"));
    private final RoutedShop.Notes notes = context.getBean(RoutedShop.Notes.class);
    private final Map<Thread, Fault> nextFault = new ConcurrentHashMap<>();

    enum Fault {
        NO_CONNECTION,
        CLOSED_BY_SERVER
    }

    static class OptionalWork {

        @DSTransactional
        @ToleratesRollback
        public void run(Runnable work) {
            work.run();
        }
    }

    private final class FailingSource extends DriverManagerDataSource {

        FailingSource() {
            super(stock.url(), stock.user(), stock.password());
        }

        @Override
        public Connection getConnection() throws SQLException {
            Fault fault = nextFault.remove(Thread.currentThread());
            if (fault == Fault.NO_CONNECTION) {
                throw new SQLException("the pool is exhausted");
            }
            Connection connection = super.getConnection();
            if (fault == Fault.CLOSED_BY_SERVER) {
                long id = connection.unwrap(org.mariadb.jdbc.Connection.class).getThreadId();
                RoutedDatabases.jdbc(stock).execute("kill " + id);
            }
            return connection;
        }
    }

    @BeforeAll
    void addSource() {
        context.getBean(RoutedShop.Sources.class).router().addDataSource("stock", new FailingSource());
    }

    @AfterAll
    void stop() {
        try (coordinator) {
            context.close();
        }
    }

    private Runnable takeStock(String note) {
        return () -> notes.on("stock", () -> notes.insert(note));
    }

    private void order(String note, Fault fault, Runnable work) {
        notes.global(() -> {
            notes.insert(note);
            nextFault.put(Thread.currentThread(), fault);
            work.run();
        });
    }

    @ParameterizedTest
    @EnumSource
    void caughtFailureAborts(Fault fault) {
        String note = "caught " + fault;
        Runnable caught = () ->
                assertThatThrownBy(() -> notes.acrossSources(takeStock(note))).isNotNull();

        assertThatThrownBy(() -> order(note, fault, caught)).isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(RoutedDatabases.count(orders, note)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void retryReplacesTheFailedAttempt(Fault fault) {
        String note = "retried " + fault;
        RetryTemplate retry =
                new RetryTemplate(RetryPolicy.builder().delay(Duration.ZERO).build());

        order(note, fault, () -> retry.invoke(() -> notes.acrossSources(takeStock(note))));

        assertThat(RoutedDatabases.count(orders, note)).isOne();
        assertThat(RoutedDatabases.count(stock, note)).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void optionalWorkIsLeftOut(Fault fault) {
        String note = "optional " + fault;
        OptionalWork optional = context.getBean(OptionalWork.class);

        order(
                note,
                fault,
                () -> assertThatThrownBy(() -> optional.run(takeStock(note))).isNotNull());

        assertThat(RoutedDatabases.count(orders, note)).isOne();
        assertThat(RoutedDatabases.count(stock, note)).isZero();
    }

    /** Takes the only place in the stock's database. Returns the action that frees it, which may run repeatedly. */
    private Runnable occupyStock() {
        CompletableFuture<Boolean> holding = new CompletableFuture<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        CompletableFuture<Void> holder = CompletableFuture.runAsync(() -> notes.global(() -> {
            takeStock("holder").run();
            holding.complete(true);
            release.join();
        }));
        CompletableFuture.anyOf(holding, holder).join();
        return () -> {
            release.complete(true);
            holder.join();
        };
    }

    private void assertCaughtOverloadAborts(Runnable work) {
        Runnable free = occupyStock();
        try {
            assertThatThrownBy(() -> notes.global(() -> assertRefusedWithoutWaiting(work)))
                    .isInstanceOf(GlobalTransactionAbortedException.class);
        } finally {
            free.run();
        }
    }

    private static void assertRefusedWithoutWaiting(Runnable work) {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(work::run)
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("open already");
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void caughtOverloadOfDsTransactionalAborts() {
        assertCaughtOverloadAborts(() -> notes.acrossSources(takeStock("refused")));
    }

    @Test
    void caughtOverloadOfSpringsTransactionAborts() {
        assertCaughtOverloadAborts(takeStockInSpringsTransaction("refused"));
    }

    private Runnable takeStockInSpringsTransaction(String note) {
        TransactionTemplate template = context.getBean(TransactionTemplate.class);
        return () -> notes.on("stock", () -> template.executeWithoutResult(status -> notes.insert(note)));
    }

    /** Runs a transaction in which the work is refused once and then succeeds. */
    private void retryAfterOverload(Runnable work, Runnable afterwards) {
        RetryTemplate retry = new RetryTemplate(RetryPolicy.builder()
                .includes(BranchRefusedException.class)
                .delay(Duration.ZERO)
                .build());
        AtomicInteger attempts = new AtomicInteger();
        Runnable free = occupyStock();
        Runnable attempt = () -> {
            if (attempts.incrementAndGet() == 1) {
                // Ends the wait for a place at once.
                Thread.currentThread().interrupt();
            }
            try {
                work.run();
            } finally {
                Thread.interrupted();
                free.run();
            }
        };
        notes.global(() -> {
            retry.invoke(attempt);
            assertThat(attempts).hasValue(2);
            afterwards.run();
        });
    }

    @Test
    void retryAfterOverloadOfDsTransactionalCommits() {
        String note = "admitted across sources";

        retryAfterOverload(() -> notes.acrossSources(takeStock(note)), () -> {});

        assertThat(RoutedDatabases.count(stock, note)).isOne();
    }

    @Test
    void retryAfterOverloadOfSpringsTransactionCommits() {
        retryAfterOverload(takeStockInSpringsTransaction("admitted"), () -> {});

        assertThat(RoutedDatabases.count(stock, "admitted")).isOne();
    }

    @Test
    void abortUndoesTheRetryAfterOverload() {
        IllegalStateException declined = new IllegalStateException("the payment was declined");

        assertThatThrownBy(() -> retryAfterOverload(takeStockInSpringsTransaction("undone"), () -> {
                    throw declined;
                }))
                .isSameAs(declined);

        assertThat(RoutedDatabases.count(stock, "undone")).isZero();
    }
}
