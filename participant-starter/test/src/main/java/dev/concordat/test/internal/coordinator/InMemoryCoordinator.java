package dev.concordat.test.internal.coordinator;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.protocol.OutcomesRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A coordinator without a log, on a loopback port. Participants poll it; it sends no callbacks. Thread-safe. */
public final class InMemoryCoordinator implements AutoCloseable {

    private final String cluster;
    private final Faults faults = new Faults();
    private final Transactions transactions;
    private final ExecutorService threads;
    private final HttpServer server;

    /** Starts a coordinator for tests, on a free port. */
    public InMemoryCoordinator(String cluster) {
        this(cluster, 0, false);
    }

    /** Starts a coordinator for running services, none of which is a stub, and which may have used an earlier one. */
    public static InMemoryCoordinator forDevelopment(String cluster, int port) {
        return new InMemoryCoordinator(cluster, port, true);
    }

    private InMemoryCoordinator(String cluster, int port, boolean development) {
        this.cluster = cluster;
        threads = Executors.newCachedThreadPool(DaemonThreads.numbered("concordat-test-"));
        Leases leases = new Leases(cluster, !development);
        Orders orders = new Orders(cluster, leases);
        transactions = new Transactions(new Dispatcher(leases, orders, faults, threads), faults);

        Router router = new Router();
        if (development) {
            ForgottenTransactions forgotten = new ForgottenTransactions(transactions);
            router.before("/v1/outcomes", request -> forgotten.abortAll(request.body(OutcomesRequest.class)));
        }
        new TransactionRoutes(transactions, faults).addTo(router);
        new ParticipantRoutes(leases, orders, transactions).addTo(router);
        Locks locks = new Locks(transactions);
        locks.addTo(router);
        new Tickets(cluster, transactions, locks).addTo(router);
        new Turns(transactions, locks).addTo(router);
        new Cuts(leases, orders, transactions, faults).addTo(router);
        // A service with several clusters uses only those that confirm their id.
        router.add(
                "GET",
                "/v1/cluster",
                request ->
                        Map.of("cluster", cluster, "leader", "n1", "members", List.of(), "development", development));
        server = serve(router, port, threads);
    }

    private static HttpServer serve(Router router, int port, Executor threads) {
        // Otherwise Nagle's algorithm delays each response by 40 ms.
        System.getProperties().putIfAbsent("sun.net.httpserver.nodelay", "true");
        try {
            HttpServer server = HttpServer.create(
                    new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 0);
            server.createContext("/", router);
            server.setExecutor(threads);
            // The server's own thread inherits the daemon flag, so a cached context does not keep the JVM alive.
            CompletableFuture.runAsync(server::start, threads).join();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException("Could not start the in-memory coordinator on loopback", e);
        }
    }

    /** Returns the base URL. */
    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Returns the cluster id. */
    public String cluster() {
        return cluster;
    }

    /** Returns the scripted faults. */
    public Faults faults() {
        return faults;
    }

    /** Returns the transactions. */
    public Transactions transactions() {
        return transactions;
    }

    /** Waits briefly until the branches have acknowledged every decision. */
    public void awaitDeliveries() {
        Wait.until(
                Duration.ofSeconds(2),
                () -> transactions.views().stream()
                        .noneMatch(view -> view.status().equals("committing")
                                || view.status().equals("aborting")));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
