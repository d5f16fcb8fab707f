package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogException;
import dev.concordat.coordinator.log.LogIndeterminateException;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests restarts, leader failures and lagging nodes. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class InProcessClusterTest {

    @TempDir
    Path directory = Path.of("");

    private @Nullable InProcessCluster cluster;

    private InProcessCluster cluster(int size, long snapshotEvery) {
        InProcessCluster created = new InProcessCluster(directory, size, snapshotEvery);
        cluster = created;
        return created;
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @SequentialInClass
    void aRestartKeepsEverything() {
        InProcessCluster one = cluster(1, 1_000);
        one.startAll();
        begin(one.log("n1"), 0, 50);
        CoordinatorState before = one.log("n1").applied();
        one.stop("n1");

        one.start("n1");

        assertThat(one.read("n1").table()).isEqualTo(before.table());
        assertThat(one.halts).isEmpty();
    }

    @SequentialInClass
    void aSnapshotAndTheEntriesAfterItEqualAllEntries() {
        InProcessCluster cluster = cluster(3, 1_000_000);
        cluster.startAll();
        begin(cluster.log(cluster.leader()), 0, 100);
        cluster.log("n1").takeSnapshot();
        begin(cluster.log(cluster.leader()), 100, 150);

        cluster.stop("n1");
        cluster.start("n1");

        assertThat(cluster.read("n1")).isEqualTo(cluster.read("n2"));
        assertThat(cluster.halts).isEmpty();
    }

    @SequentialInClass
    void whenTheLeaderDiesAnotherLeadsAndNothingIsLost() {
        InProcessCluster cluster = cluster(3, 1_000);
        cluster.startAll();
        String leader = cluster.leader();
        begin(cluster.log(leader), 0, 20);

        cluster.crash(leader);

        String next = cluster.leader();
        assertThat(next).isNotEqualTo(leader);
        begin(cluster.log(next), 20, 40);
        assertThat(cluster.read(next).table().byId()).hasSize(40);
    }

    @SequentialInClass
    void readOnAnyNodeIncludesAppendsAcknowledgedByAnother() {
        InProcessCluster cluster = cluster(3, 1_000);
        cluster.startAll();
        cluster.leader();
        for (int i = 0; i < 30; i++) {
            TransactionId id = Samples.id(i);
            String writer = "n" + (i % 3 + 1);
            String reader = "n" + ((i + 1) % 3 + 1);

            await(cluster.log(writer).append(List.of(begin(id))));

            assertThat(cluster.read(reader).table().find(id)).isNotNull();
        }
    }

    @SequentialInClass
    void laggingNodeReceivesASnapshot() {
        InProcessCluster cluster = cluster(3, 1_000);
        cluster.startAll();
        String behind = cluster.follower();
        begin(cluster.log(cluster.leader()), 0, 10);
        cluster.stop(behind);
        begin(cluster.log(cluster.leader()), 10, 300);
        for (String node : cluster.nodes()) {
            if (!node.equals(behind)) {
                cluster.log(node).takeSnapshot();
            }
        }

        cluster.start(behind);

        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .until(() -> cluster.log(behind).applied().table().byId().size() == 300);
        assertThat(cluster.halts).isEmpty();
    }

    /** F3: the next leader resends the snapshot, and the partial first copy is never loaded as a state. */
    @SequentialInClass
    void aSnapshotWhoseSenderDiesMidwayIsSentByTheNextLeader() {
        InProcessCluster cluster = cluster(3, 1_000_000);
        cluster.startAll();
        String leader = cluster.leader();
        String behind = cluster.follower();
        cluster.stop(behind);
        beginMany(cluster.log(leader), 40);
        cluster.nodes().stream()
                .filter(node -> !node.equals(behind))
                .forEach(node -> cluster.log(node).takeSnapshot());

        cluster.start(behind);
        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> isReceivingSnapshot(cluster.directory(behind)));
        cluster.crash(leader);

        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .until(() -> cluster.log(behind).applied().table().byId().size() == 40 * EntryCodec.MAX_COMMANDS);
        begin(cluster.log(behind), 0, 10);
        assertThat(cluster.halts).isEmpty();
    }

    private static boolean isReceivingSnapshot(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.anyMatch(file -> file.toString().contains("tmp") && Files.isRegularFile(file));
        } catch (NoSuchFileException | UncheckedIOException moved) {
            return false;
        }
    }

    /** Begins transactions with names of maximum length, in entries of maximum size. */
    private static void beginMany(RatisLog log, int entries) {
        for (int i = 0; i < entries; i++) {
            int from = 1_000_000 + i * EntryCodec.MAX_COMMANDS;
            List<Command> commands = IntStream.range(from, from + EntryCodec.MAX_COMMANDS)
                    .<Command>mapToObj(number ->
                            new Command.Begin(Samples.id(number), "x".repeat(100), Duration.ofMinutes(30), null))
                    .toList();
            await(log.append(commands));
        }
    }

    @SequentialInClass
    void appendOnAFollowerSucceedsAlthoughTheLeaderDies() {
        InProcessCluster cluster = cluster(3, 1_000_000);
        cluster.startAll();
        String leader = cluster.leader();
        String follower = cluster.follower();

        try (AppendLoad flow = AppendLoad.start(() -> cluster.log(follower))) {
            flow.awaitMore(20);
            cluster.crash(leader);
            flow.awaitMore(20);
            assertThat(flow.failures()).isZero();
        }
        assertThat(cluster.halts).isEmpty();
    }

    @SequentialInClass
    void anActiveTransactionIsCommittedThoughTheLeaderDies() {
        InProcessCluster cluster = cluster(3, 1_000_000);
        cluster.startAll();
        String leader = cluster.leader();
        String follower = cluster.follower();
        TransactionId id = Samples.id(7);
        BranchSpec branch = new BranchSpec(new BranchId("1"), new ParticipantName("bank-a"), null, Vote.PREPARED);
        await(cluster.log(leader).append(List.of(begin(id))));
        cluster.crash(leader);

        await(cluster.log(follower).append(List.of(new Command.Enlist(id, branch, null))));
        await(cluster.log(follower).append(List.of(new Command.DecideCommit(id, List.of()))));

        assertThat(cluster.log(follower).applied().table().find(id)).isInstanceOf(Committing.class);
    }

    @SequentialInClass
    void withoutAMajorityNothingIsAcknowledged() {
        InProcessCluster cluster = cluster(3, 1_000);
        cluster.startAll();
        String leader = cluster.leader();
        cluster.nodes().stream().filter(node -> !node.equals(leader)).forEach(cluster::stop);

        assertThatThrownBy(() -> await(cluster.log(leader).append(List.of(begin(Samples.id(1))))))
                .isInstanceOf(LogException.class);
        assertThatThrownBy(() -> await(cluster.log(leader).read())).isInstanceOf(LogException.class);
    }

    @SequentialInClass
    void aNodeThatCannotApplyAnEntryHaltsAndAcknowledgesNothing() {
        InProcessCluster one = cluster(1, 1_000);
        one.start("n1", new LogObserver() {
            @Override
            public void onApplied(long index, List<Effect> effects, CoordinatorState after) {
                throw new IllegalStateException("on purpose");
            }

            @Override
            public void onLeaderReady(long term) {}

            @Override
            public void onNotLeader() {}
        });
        one.leader();

        assertThatThrownBy(() -> await(one.log("n1").append(List.of(begin(Samples.id(1))))))
                .isInstanceOf(LogIndeterminateException.class);
        assertThat(one.halts).anyMatch(reason -> reason.contains("cannot be applied"));
    }

    private static void begin(RatisLog log, int from, int to) {
        for (int i = from; i < to; i++) {
            await(log.append(List.of(begin(Samples.id(i)))));
        }
    }

    private static Command begin(TransactionId id) {
        return new Command.Begin(id, null, Duration.ofMinutes(30), null);
    }

    private static <T> T await(CompletableFuture<T> call) {
        try {
            return call.orTimeout(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof LogException failure) {
                throw failure;
            }
            throw e;
        }
    }
}
