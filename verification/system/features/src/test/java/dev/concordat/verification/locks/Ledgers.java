package dev.concordat.verification.locks;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Several {@link Ledger} services with a database each. The first one is the initiator. */
final class Ledgers implements AutoCloseable {

    final ExecutorService threads = Executors.newCachedThreadPool();

    private final List<ConfigurableApplicationContext> services;
    private final AtomicInteger accounts = new AtomicInteger();

    /** Starts the services {@code name-0}, {@code name-1} and so on. */
    Ledgers(String name, int count, Map<String, String> extra) {
        this(
                IntStream.range(0, count)
                        .mapToObj(number -> onPostgres(name, number))
                        .toList(),
                extra);
    }

    /** Starts an instance for each element. */
    Ledgers(List<Service> instances, Map<String, String> extra) {
        this.services = instances.stream().map(service -> start(service, extra)).toList();
    }

    record Service(String name, Database database) {}

    /** Injects one instance with three services, which share their ShedLock jobs, into all test classes of a run. */
    static final class Shared implements ParameterResolver {

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == Ledgers.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot()
                    .getStore(ExtensionContext.Namespace.GLOBAL)
                    .computeIfAbsent(
                            Ledgers.class,
                            type -> new Ledgers("ledger", 3, Map.of("concordat.locks.scheduler-scope", "shared")));
        }
    }

    static Service onPostgres(String name, int number) {
        Database database = SharedServers.shared().createDatabase(name + "_" + number);
        SharedServers.execute(database, Ledger.SCHEMA);
        return new Service(name + "-" + number, database);
    }

    private static ConfigurableApplicationContext start(Service service, Map<String, String> extra) {
        Map<String, String> settings = Applications.settings(service.name(), service.database());
        settings.put("spring.main.web-application-type", "servlet");
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", "0");
        settings.put("spring.datasource.hikari.maximum-pool-size", "20");
        settings.put("spring.datasource.hikari.minimum-idle", "1");
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        // Nothing here may depend on a timeout to get on.
        settings.put("concordat.participant.lock-timeout", "1m");
        settings.put("concordat.locks.max-wait", "1m");
        settings.put("concordat.timeout", "2m");
        settings.putAll(extra);
        return Applications.start(settings, Ledger.class, LockedCounter.class);
    }

    /** Returns an account that no other test uses. */
    int newAccount() {
        return accounts.getAndIncrement();
    }

    <T> T bean(int service, Class<T> type) {
        return services.get(service).getBean(type);
    }

    Ledger initiator() {
        return bean(0, Ledger.class);
    }

    void inTransaction(GlobalTransactionOptions options, Runnable work) {
        bean(0, GlobalTransactionTemplate.class).execute(options, transaction -> {
            work.run();
            return true;
        });
    }

    void post(int service, String path) {
        bean(0, RestClient.class).post().uri(url(service) + path).retrieve().toBodilessEntity();
    }

    int balance(int service, int account) {
        return Objects.requireNonNull(bean(0, RestClient.class)
                .get()
                .uri(url(service) + "/balance/" + account)
                .retrieve()
                .body(Integer.class));
    }

    void stop(int service) {
        services.get(service).close();
    }

    String url(int service) {
        return "http://127.0.0.1:" + services.get(service).getEnvironment().getProperty("local.server.port");
    }

    @Override
    public void close() {
        threads.shutdownNow();
        services.forEach(ConfigurableApplicationContext::close);
    }
}
