package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Http;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Checks that the history of a contended lock is linearizable (S26, R12) while the leader of three processes is
 * partitioned, paused and killed. {@code -Dlocks.rounds=N} repeats the faults.
 */
@Tag("campaign")
@Execution(ExecutionMode.CONCURRENT)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback addresses 127.0.0.2 to 127.0.0.4")
class LockHistoryIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int CLIENTS = 9;
    private static final int GRANTS_PER_PHASE = 25;

    private final LockHistory history = new LockHistory();
    private final AtomicBoolean running = new AtomicBoolean(true);

    @Test
    void lockHistoryIsLinearizableUnderLeaderFaults(@TempDir Path directory) throws Exception {
        List<Future<?>> clients = new ArrayList<>();
        Http http = new Http(Duration.ofSeconds(10));
        try (HttpClient connections = http.client();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ProcessCluster nodes = new ProcessCluster(directory)) {
            RaftNetwork network = nodes.network();
            for (int node = 0; node < 3; node++) {
                nodes.start(node, null);
            }
            nodes.awaitReady(LIMIT);
            assertThat(network.connections())
                    .as("Raft connections through the test's network")
                    .isPositive();
            for (int i = 0; i < CLIENTS; i++) {
                LockContender client = new LockContender(http, nodes.urls().get(i % 3), history, i);
                clients.add(threads.submit(() -> {
                    while (running.get()) {
                        client.step();
                    }
                    return null;
                }));
            }
            try {
                int killed = injectFaults(nodes, network);
                for (int round = 1; round < Integer.getInteger("locks.rounds", 1); round++) {
                    nodes.start(killed, null);
                    killed = injectFaults(nodes, network);
                }
            } finally {
                running.set(false);
            }
        }
        for (Future<?> client : clients) {
            client.get();
        }
        System.out.println(history.grants() + " grants");
        assertThat(history.fault()).isEmpty();
    }

    /** Each fault lasts until the two other nodes have granted the lock many times. Returns the node that is left dead. */
    private int injectFaults(ProcessCluster nodes, RaftNetwork network) throws Exception {
        network.isolate(settledLeader(nodes));
        awaitGrants();
        network.heal();

        int paused = settledLeader(nodes);
        nodes.signal(paused, "STOP");
        awaitGrants();
        nodes.signal(paused, "CONT");

        int killed = settledLeader(nodes);
        nodes.kill(killed);
        awaitGrants();
        return killed;
    }

    private int settledLeader(ProcessCluster nodes) {
        nodes.awaitReady(LIMIT);
        awaitGrants();
        return await().atMost(LIMIT).ignoreExceptions().until(nodes::leader, leader -> true);
    }

    private void awaitGrants() {
        long wanted = history.grants() + GRANTS_PER_PHASE;
        await().atMost(LIMIT).until(() -> history.grants() >= wanted);
    }
}
