package dev.concordat.verification.kit;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import io.micrometer.context.ContextRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A running service with listeners and a cache, whose handler runs whatever a test passes to {@link #call}. */
record EventService(ConfigurableApplicationContext context) implements AutoCloseable {

    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private static final String SELECT = "select 1 from orders where item = ?";
    private static final Map<String, Supplier<String>> HANDLERS = new ConcurrentHashMap<>();

    /** An event, whose listeners of one phase run the action. */
    record Event(String name, TransactionPhase phase, Runnable action) {}

    /** An event for the asynchronous listener, which passes on the thread that it runs on. */
    record AsyncEvent(Consumer<Thread> action) {}

    /** An event for the listener of any outcome. */
    record CompletionEvent(Runnable action) {}

    @EnableAutoConfiguration
    @EnableCaching
    @EnableAsync
    @Import({Listeners.class, OtherListeners.class, Handler.class, Values.class})
    static class Application {

        @Bean
        CacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Listeners {

        private final List<String> received = new CopyOnWriteArrayList<>();

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(Event event) {
            receive(event, TransactionPhase.BEFORE_COMMIT, "before");
        }

        @TransactionalEventListener(fallbackExecution = true)
        void afterCommit(Event event) {
            receive(event, TransactionPhase.AFTER_COMMIT, "committed");
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(Event event) {
            receive(event, TransactionPhase.AFTER_ROLLBACK, "rolled back");
        }

        private void receive(Event event, TransactionPhase phase, String label) {
            if (event.phase() == phase) {
                event.action().run();
            }
            if (phase != TransactionPhase.BEFORE_COMMIT) {
                received.add(label + " " + event.name());
            }
        }
    }

    static class OtherListeners {

        @Async
        @TransactionalEventListener
        public void afterCommit(AsyncEvent event) {
            event.action().accept(Thread.currentThread());
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void afterCompletion(CompletionEvent event) {
            event.action().run();
        }
    }

    static class Values {

        @Cacheable(cacheNames = "values", key = "#p0")
        public String get(String key, Supplier<String> loader) {
            return loader.get();
        }

        @CacheEvict(cacheNames = "values", key = "#p0")
        public void evict(String key) {}
    }

    @RestController
    static class Handler {

        @PostMapping("/run/{id}")
        String run(@PathVariable("id") String id) {
            return Objects.requireNonNull(HANDLERS.get(id)).get();
        }
    }

    static EventService withDatabase(String name, String... properties) {
        Database database = PostgresServer.shared().createDatabase();
        List<String> all = new ArrayList<>(List.of(properties));
        all.addAll(List.of(
                "spring.datasource.url=" + database.url(),
                "spring.datasource.username=" + database.user(),
                "spring.datasource.password=" + database.password(),
                "spring.sql.init.mode=always"));
        return start(name, all);
    }

    static EventService withoutDatabase(String name) {
        return start(
                name,
                List.of(
                        "spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"));
    }

    /** Starts another instance of this service, on the same database. */
    EventService startReplica() {
        Environment settings = context.getEnvironment();
        return start(
                settings.getRequiredProperty("spring.application.name"),
                Stream.of("spring.datasource.url", "spring.datasource.username", "spring.datasource.password")
                        .map(key -> key + "=" + settings.getRequiredProperty(key))
                        .toList());
    }

    private static EventService start(String name, List<String> properties) {
        ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", TENANT);
        return new EventService(new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.application.name=" + name,
                        "spring.main.banner-mode=off",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "concordat.cluster-id=" + RealCoordinator.CLUSTER,
                        "concordat.propagation.secrets=a-secret-that-only-these-tests-use",
                        "concordat.coordinator.urls=" + RealCoordinator.URL,
                        "concordat.coordinator.token=" + RealCoordinator.TOKEN)
                .properties(properties.toArray(String[]::new))
                .run());
    }

    String url() {
        return "http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port");
    }

    /** Runs the work in a request to this service. */
    String query(Supplier<String> work) {
        return query(url(), work);
    }

    /** Runs the work in each service that a request to this URL reaches. */
    String query(String url, Supplier<String> work) {
        String id = UUID.randomUUID().toString();
        HANDLERS.put(id, work);
        return Objects.requireNonNull(context.getBean(RestClient.Builder.class)
                .build()
                .post()
                .uri(url + "/run/" + id)
                .retrieve()
                .body(String.class));
    }

    void call(Runnable work) {
        query(() -> {
            work.run();
            return "done";
        });
    }

    void publish(String name) {
        publish(name, TransactionPhase.AFTER_COMMIT, () -> {});
    }

    void publish(String name, TransactionPhase phase, Runnable action) {
        context.publishEvent(new Event(name, phase, action));
    }

    List<String> received() {
        return context.getBean(Listeners.class).received;
    }

    Values values() {
        return context.getBean(Values.class);
    }

    TransactionTemplate local() {
        return context.getBean(TransactionTemplate.class);
    }

    void inTransaction(Runnable work) {
        local().executeWithoutResult(status -> work.run());
    }

    void insert(String item) {
        inTransaction(() -> context.getBean(JdbcTemplate.class).update("insert into orders values (?)", item));
    }

    /** Returns the number of rows of the item. */
    String count(String item) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        Integer rows = local().execute(status -> jdbc.queryForList(SELECT, item).size());
        return String.valueOf(rows);
    }

    @Override
    public void close() {
        context.close();
    }
}
