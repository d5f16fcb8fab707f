package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.SnapshotCodec;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LiveHeap;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.management.JMException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the heap and the snapshot of 100,000 open sagas, and their effect on ordinary commits. Short rounds alternate
 * between a node with the sagas and one without, so that other load on the machine affects both alike.
 */
class OpenSagasBenchmark {

    private static final int SAGAS = 100_000;
    private static final int CLIENTS = 16;
    private static final int COMMITS_PER_CLIENT = 25;
    private static final int WARM_UP_ROUNDS = 30;
    private static final int ROUNDS = 60;
    private static final String COMMIT = """
            {"await":"decision","branches":[{"branch":"1","participant":"bank","vote":"prepared"},
                                            {"branch":"2","participant":"bank","vote":"prepared"}]}
            """;

    @Test
    void measure(@TempDir Path directory) throws Exception {
        try (FixedResultParticipant bank = new FixedResultParticipant("done", "");
                RunningNode empty = start(directory.resolve("empty"), bank);
                RunningNode loaded = start(directory.resolve("loaded"), bank)) {
            long before = LiveHeap.bytes();
            openSagas(loaded);
            long heap = LiveHeap.bytes() - before;
            System.out.printf("sagas: %d MB of heap%n", heap / 1_000_000);
            compare(empty, loaded);
            measureSnapshot(loaded.log().applied());

            assertThat(loaded.log().applied().table().activeSagas()).isEqualTo(SAGAS);
            assertThat(heap).isLessThan(200_000_000);
        }
    }

    private static RunningNode start(Path directory, FixedResultParticipant bank) {
        RunningNode node = RunningNode.start(directory);
        node.put("/v1/participants/bank/instances/1", "{\"url\":\"" + bank.url() + "\",\"ttl\":\"PT1H\"}");
        return node;
    }

    /** Opens sagas as the starter leaves them when it suspends one: three steps with votes, and a read-only marker. */
    private static void openSagas(RunningNode node) {
        List<Command> batch = new ArrayList<>();
        for (int saga = 1; saga <= SAGAS; saga++) {
            TransactionId id = node.newId();
            batch.add(new Command.Begin(id, "Trips.bookTrip", Duration.ofDays(30), "trips", true));
            for (int call = 1; call <= 3; call++) {
                BranchSpec step = new BranchSpec(
                        new BranchId(call + ".0s.0tcc"),
                        new ParticipantName("service-" + call),
                        null,
                        null,
                        null,
                        true);
                batch.add(new Command.Enlist(id, step, null));
                batch.add(new Command.Enlist(id, step.withVote(Vote.PREPARED), null));
            }
            batch.add(new Command.Enlist(
                    id,
                    new BranchSpec(
                            new BranchId("s1"), new ParticipantName("trips"), null, Vote.READ_ONLY, id.value(), false),
                    null));
            if (saga % 100 == 0) {
                node.log().append(List.copyOf(batch)).join();
                batch.clear();
            }
        }
    }

    private static void compare(RunningNode empty, RunningNode loaded) throws Exception {
        List<RunningNode> nodes = List.of(empty, loaded);
        double[] seconds = new double[2];
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            for (int turn = 0; turn < 2; turn++) {
                int index = Math.floorMod(round + turn, 2);
                long start = System.nanoTime();
                commit(nodes.get(index));
                seconds[index] += round < 0 ? 0 : (System.nanoTime() - start) / 1e9;
            }
        }
        int commits = ROUNDS * CLIENTS * COMMITS_PER_CLIENT;
        System.out.printf(
                "sagas: %.0f commits/s without, %.0f with, ratio %.2f%n",
                commits / seconds[0], commits / seconds[1], seconds[0] / seconds[1]);
    }

    private static void commit(RunningNode node) throws Exception {
        Callable<Boolean> client = () -> IntStream.range(0, COMMITS_PER_CLIENT)
                .allMatch(i -> node.post("/v1/transactions/" + node.newId() + "/commit", COMMIT)
                                .status()
                        == 200);
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Boolean> committed : clients.invokeAll(Collections.nCopies(CLIENTS, client))) {
                assertThat(committed.get()).isTrue();
            }
        }
    }

    private static void measureSnapshot(CoordinatorState state) throws IOException, JMException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        SnapshotCodec.write(state, snapshot);
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        long before = LiveHeap.bytes();
        CoordinatorState restored = SnapshotCodec.read(new ByteArrayInputStream(snapshot.toByteArray()));
        long heap = LiveHeap.bytes() - before;
        System.out.printf(
                "sagas: snapshot of %d MB in %d ms of CPU time, %d MB of heap after reading it%n",
                snapshot.size() / 1_000_000, nanos / 1_000_000, heap / 1_000_000);
        assertThat(restored).isEqualTo(state);
    }
}
