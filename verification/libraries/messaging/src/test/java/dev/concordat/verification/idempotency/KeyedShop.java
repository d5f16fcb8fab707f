package dev.concordat.verification.idempotency;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.test.ConcordatTest;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Positive;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.validation.annotation.Validated;

/** The one application context of the tests in this package. */
@SpringBootTest(classes = KeyedShop.Application.class)
@ConcordatTest
abstract class KeyedShop {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    final String key = UUID.randomUUID().toString();
    final AtomicInteger runs = new AtomicInteger();

    @Autowired
    Calls calls;

    @Autowired
    EntityManager entities;

    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    TransactionTemplate local;

    @Autowired
    Statements statements;

    @Autowired
    private EntityManagerFactory factory;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", DATABASE::url);
        registry.add("spring.datasource.username", DATABASE::user);
        registry.add("spring.datasource.password", DATABASE::password);
    }

    /** Runs the work as a request with open-in-view. */
    <T> T inView(Supplier<T> work) {
        try (EntityManager opened = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(opened));
            return work.get();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    /** Calls one operation with this test's key, and returns the number of the run whose result it gets. */
    int compare(@Nullable Object argument) {
        return calls.count(key, argument, runs::incrementAndGet);
    }

    /** Like {@link #compare}, for an operation that rejects an argument that cannot be compared. */
    int compareStrictly(Object argument) {
        return calls.countStrictly(key, argument, runs::incrementAndGet);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({Calls.class, Statements.class, Approvals.class})
    static class Application {
        @Bean
        HibernatePropertiesCustomizer inspector(Statements statements) {
            return properties -> properties.put("hibernate.session_factory.statement_inspector", statements);
        }

        @Bean
        Publisher publisher() {
            return new Publisher(new ArrayList<>());
        }

        @Bean
        Notifier email() {
            return new Notifier();
        }

        @Bean
        Notifier sms() {
            return new Notifier();
        }

        @Bean
        Handler shipping() {
            return id -> "shipped";
        }

        @Bean
        Handler billing() {
            return id -> "billed";
        }
    }

    /** Records Hibernate's statements. */
    static class Statements implements StatementInspector {
        private static final long serialVersionUID = 1L;
        private final ArrayList<String> sql = new ArrayList<>();

        @Override
        public synchronized String inspect(String statement) {
            sql.add(statement);
            return statement;
        }

        synchronized List<String> drain() {
            List<String> copy = List.copyOf(sql);
            sql.clear();
            return copy;
        }
    }

    @Transactional
    static class Calls {
        @GlobalTransactional
        public ResponseEntity<?> withoutKey(String id, @Nullable Object argument, Supplier<ResponseEntity<?>> work) {
            return work.get();
        }

        @GlobalTransactional(idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public ResponseEntity<?> withKey(String id, @Nullable Object argument, Supplier<ResponseEntity<?>> work) {
            return work.get();
        }

        @GlobalTransactional(name = "count", idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public int count(String id, @Nullable Object argument, IntSupplier work) {
            return work.getAsInt();
        }

        /** A header is not compared, so only {@code argument} can be rejected. */
        @GlobalTransactional(idempotencyKey = "#id")
        public int countStrictly(String id, Object argument, @Header IntSupplier work) {
            return work.getAsInt();
        }

        @GlobalTransactional(
                idempotencyKey = "#id",
                locks = "'wallet:' + #customer.id",
                tolerateUncomparedArguments = true)
        public void topUp(String id, Customer customer) {
            customer.getWallet().add(10);
        }

        @GlobalTransactional(
                idempotencyKey = "#id",
                noRollbackFor = IllegalArgumentException.class,
                tolerateUncomparedArguments = true)
        @Transactional(noRollbackFor = IllegalArgumentException.class)
        public @Nullable Object respond(String id, @Nullable Object argument, Callable<?> work) throws Exception {
            return work.call();
        }

        @GlobalTransactional(idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public CompletableFuture<ResponseEntity<String>> later(
                String id, Supplier<CompletableFuture<ResponseEntity<String>>> work) {
            return work.get();
        }

        @GlobalTransactional(idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public <T> void listen(String id, T source, Listener<T> listener) throws Exception {
            listener.on(source);
        }
    }

    record Publisher(List<String> sent) {}

    record Approval(@Positive int cents) {}

    @Validated
    static class Approvals {
        @GlobalTransactional(resume = "#saga")
        public int approve(String saga, @Valid Approval approval) {
            return approval.cents();
        }

        @GlobalTransactional(resume = "#saga", idempotencyKey = "#saga")
        public int approveOnce(String saga, @Valid Approval approval) {
            return approval.cents();
        }
    }

    interface Listener<T> {
        void on(T source) throws Exception;
    }

    static class Notifier {
        @GlobalTransactional(idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public void unnamed(String id, Runnable work) {
            work.run();
        }

        @GlobalTransactional(name = "notify", idempotencyKey = "#id", tolerateUncomparedArguments = true)
        public void named(String id, Runnable work) {
            work.run();
        }
    }

    public interface Handler {
        @GlobalTransactional(idempotencyKey = "#p0")
        String handle(String id);
    }
}
