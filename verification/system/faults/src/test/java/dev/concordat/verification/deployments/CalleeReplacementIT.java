package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.deployments.Client.Sender;
import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Nginx;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Replaces both instances of a callee under load, as Kubernetes does: each leaves the balancer before it gets SIGTERM. */
@Tag("campaign")
class CalleeReplacementIT {

    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final int CALLERS_PER_CLIENT = 2;

    /** Stands in for the sleep of the preStop hook. */
    private static final int TRANSACTIONS_BEFORE_SIGTERM = 30;

    private final Ledgers callee = Ledgers.create("replaced_callee_" + RUNS.incrementAndGet());

    @AutoClose
    private final ConfigurableApplicationContext caller =
            Ledgers.create("replaced_caller_" + RUNS.get()).startHere();

    private final AtomicInteger connections = new AtomicInteger();
    private volatile List<JavaProcess> endpoints = List.of();

    /** Like a Kubernetes Service, it chooses an instance for each connection, and never closes one. */
    @AutoClose
    private final TcpRelay service = new TcpRelay(
            TcpRelay.ANY_PORT, () -> TcpRelay.addressOf(nextEndpoint()), connection -> new TcpRelay.Hook() {});

    private final AtomicInteger begun = new AtomicInteger();
    private final Queue<String> committed = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean running = true;

    @Test
    void noTransactionFailsBehindATcpBalancer() {
        replaceBothInstances(CounterServices.of(LedgerApplication.class), service.url());

        assertAllCommitted();
    }

    @Test
    void noTransactionFailsBehindNginx() {
        assumeTrue(Nginx.isInstalled(), "nginx is not installed");
        try (Nginx nginx =
                Nginx.start("127.0.0.1", List.of(service.url()), Path.of("target/site-logs/replacement-nginx.log"))) {
            replaceBothInstances(CounterServices.of(LedgerApplication.class), nginx.url());
        }

        assertAllCommitted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jetty", "undertow"})
    void noTransactionFailsInOtherContainers(String container) throws IOException {
        replaceBothInstances(CounterServices.inContainer(LedgerApplication.class, container), service.url());

        assertAllCommitted();
    }

    private URI nextEndpoint() {
        List<JavaProcess> current = endpoints;
        return current.get(connections.getAndIncrement() % current.size()).url();
    }

    private void replaceBothInstances(CounterServices services, URI balancer) {
        try (services;
                ExecutorService callers = Executors.newCachedThreadPool()) {
            List<JavaProcess> instances = Stream.generate(() -> callee.start(services, Map.of()))
                    .limit(4)
                    .toList();
            instances.forEach(ServiceProcess::awaitReady);
            endpoints = instances.subList(0, 2);
            try {
                transactions(balancer).forEach(transaction -> callers.execute(() -> repeat(transaction)));
                for (int leaving = 0; leaving < 2; leaving++) {
                    awaitMoreTransactions();
                    endpoints = instances.subList(leaving + 1, leaving + 3);
                    awaitMoreTransactions();
                    instances.get(leaving).terminate();
                    instances.get(leaving).awaitExit(ServiceProcess.LIMIT);
                }
                awaitMoreTransactions();
            } finally {
                running = false;
            }
            callers.close();
            assertThat(callee.entries(""))
                    .containsExactlyInAnyOrderElementsOf(committed.stream()
                            .flatMap(name -> Stream.of(name, name))
                            .toList());
        }
    }

    /** Returns one transaction of two calls for each concurrent caller. */
    private List<Consumer<String>> transactions(URI balancer) {
        GlobalTransactionTemplate template = caller.getBean(GlobalTransactionTemplate.class);
        List<Consumer<String>> transactions = new ArrayList<>();
        for (Client client : List.of(Client.JDK, Client.APACHE, Client.REACTOR)) {
            Sender sender = client.create(caller);
            for (int thread = 0; thread < CALLERS_PER_CLIENT; thread++) {
                transactions.add(name -> template.execute(transaction -> {
                    sender.post(balancer + "/entries/" + name);
                    sender.post(balancer + "/entries/" + name);
                    return name;
                }));
            }
        }
        transactions.add(name -> {
            PlainCaller plain = PlainCaller.begin(SharedServers.shared().coordinator());
            plain.call(balancer + "/entries/" + name);
            plain.call(balancer + "/entries/" + name);
            assertThat(plain.commit(2).status()).isEqualTo(200);
        });
        return transactions;
    }

    private void repeat(Consumer<String> transaction) {
        while (running) {
            String name = "t" + begun.incrementAndGet();
            try {
                transaction.accept(name);
                committed.add(name);
            } catch (RuntimeException | AssertionError e) {
                failures.add(e);
            }
        }
    }

    private void awaitMoreTransactions() {
        int target = begun.get() + TRANSACTIONS_BEFORE_SIGTERM;
        await().atMost(ServiceProcess.LIMIT).until(() -> begun.get() >= target);
    }

    private void assertAllCommitted() {
        assertThat(failures).as("of %s transactions", begun).isEmpty();
    }
}
