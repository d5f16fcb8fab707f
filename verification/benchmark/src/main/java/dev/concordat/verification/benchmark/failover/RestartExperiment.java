package dev.concordat.verification.benchmark.failover;

import dev.concordat.sample.driver.TransferClient;
import dev.concordat.sample.driver.TransferReply;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Restarts the coordinators one after the other while clients transfer money between two banks. As a control, as many
 * clients commit local transactions on the same database server, so their pauses are those of the machine.
 */
final class RestartExperiment implements AutoCloseable {

    private static final int CLIENTS = 4;
    private static final Duration BETWEEN_COMMITS = Duration.ofMillis(100);
    private static final Duration WARM_UP = Duration.ofSeconds(10);

    private final MovableStack stack;
    private final List<Connection> connections = new ArrayList<>();
    private final PacedClients transfers;
    private final PacedClients control;
    private long stepStart;
    private int failuresBefore;

    /**
     * One step, which begins where the previous one ended.
     *
     * @param pause the longest time without a commit for any one client
     * @param failures the transfers that were not acknowledged
     */
    record Step(String name, Duration duration, Duration pause, Duration controlPause, long commits, int failures) {

        static final String HEADER = """
                | step | seconds | longest pause, ms | of the control, ms | commits | failed |
                |---|--:|--:|--:|--:|--:|""";

        @Override
        public String toString() {
            return "| %s | %d | %d | %d | %d | %d |"
                    .formatted(
                            name, duration.toSeconds(), pause.toMillis(), controlPause.toMillis(), commits, failures);
        }
    }

    /** Starts the load. */
    RestartExperiment(MovableStack stack) throws SQLException {
        this.stack = stack;
        Database database = stack.createDatabase();
        for (int client = 0; client < CLIENTS; client++) {
            connections.add(database.connect());
        }
        execute(0, "create table account as select generate_series(0, " + CLIENTS + ") as id, 0 as balance");
        TransferClient service = new TransferClient(stack.transferUrl());
        this.transfers = new PacedClients(CLIENTS, BETWEEN_COMMITS, client -> transfer(service, client));
        this.control = new PacedClients(CLIENTS, BETWEEN_COMMITS, client -> {
            execute(client, "update account set balance = balance + 1 where id = " + client);
            return true;
        });
    }

    private static boolean transfer(TransferClient service, int client) {
        String body = "{\"from\":\"bank-a/%d\",\"to\":\"bank-b/%<d\",\"amount\":\"0.01\"}".formatted(client + 1);
        return service.send(body, UUID.randomUUID().toString()) instanceof TransferReply.Acknowledged;
    }

    private void execute(int client, String sql) {
        try (Statement statement = connections.get(client).createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException("the control failed", e);
        }
    }

    void warmUp() throws InterruptedException {
        Thread.sleep(WARM_UP);
        stepStart = System.nanoTime();
        failuresBefore = transfers.failures();
    }

    /** Restarts both followers and then the leader, each as soon as the previous node is ready. */
    void rollingRestart(boolean atNewAddresses, Consumer<Step> results) throws IOException, InterruptedException {
        int leader = stack.awaitLeader();
        for (int offset = 1; offset <= MovableStack.NODES; offset++) {
            int node = (leader + offset) % MovableStack.NODES;
            String role = node == stack.awaitLeader() ? "the leader" : "a follower";
            stack.restart(node, atNewAddresses);
            results.accept(endStep(role + " restarts at " + (atNewAddresses ? "a new address" : "its address")));
        }
    }

    /** Disables the leader without a transfer, so that both other nodes are needed. */
    Step loseLeader(Outage outage) throws InterruptedException {
        JavaProcess leader = stack.node(stack.awaitLeader());
        outage.begin(leader);
        Thread.sleep(outage.duration());
        outage.end(leader);
        return endStep("then a " + outage.name() + " of the leader");
    }

    private Step endStep(String name) {
        long from = stepStart;
        stepStart = System.nanoTime();
        int failures = transfers.failures() - failuresBefore;
        failuresBefore += failures;
        return new Step(
                name,
                Duration.ofNanos(stepStart - from),
                transfers.longestPause(from, stepStart),
                control.longestPause(from, stepStart),
                transfers.commitsSince(from),
                failures);
    }

    @Override
    public void close() throws SQLException {
        transfers.close();
        control.close();
        for (Connection connection : connections) {
            connection.close();
        }
    }
}
