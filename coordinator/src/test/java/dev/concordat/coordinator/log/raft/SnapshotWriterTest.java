package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.transaction.CoordinatorState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotWriterTest {

    private static final TermIndex OLDER = TermIndex.valueOf(2, 7);
    private static final TermIndex NEWER = TermIndex.valueOf(3, 9);

    @TempDir
    Path directory = Path.of("");

    private final SnapshotFiles files = new SnapshotFiles();
    private final CountDownLatch requested = new CountDownLatch(1);
    private final CountDownLatch reported = new CountDownLatch(1);
    private volatile SnapshotWriter.Checkpoint applied =
            new SnapshotWriter.Checkpoint(new Slow(OLDER, requested, reported), CoordinatorState.empty());
    private final SnapshotWriter writer = new SnapshotWriter(files, () -> applied);

    @BeforeEach
    void anEmptyDirectoryIsLoaded() throws IOException {
        files.init(SnapshotFilesTest.storageIn(directory));
        assertThat(files.load()).isNull();
    }

    /** Blocks when its term is read, which happens while the file is written, after the check for a newer snapshot. */
    private record Slow(TermIndex at, CountDownLatch asked, CountDownLatch told) implements TermIndex {

        @Override
        public long getTerm() {
            asked.countDown();
            try {
                assertThat(told.await(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return at.getTerm();
        }

        @Override
        public long getIndex() {
            return at.getIndex();
        }
    }

    @Test
    void publishesAWrittenSnapshotOnce() throws IOException {
        reported.countDown();
        writer.write();

        assertThat(writer.publishOrStart()).isEqualTo(OLDER.getIndex());
        assertThat(writer.publishOrStart()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
    }

    @Test
    void writesADueSnapshotOnAPlatformThread() throws Exception {
        reported.countDown();
        CompletableFuture<Thread> writing = new CompletableFuture<>();
        SnapshotWriter watched = new SnapshotWriter(files, () -> {
            writing.complete(Thread.currentThread());
            return applied;
        });

        watched.publishOrStart();

        Thread thread = writing.get(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(thread.join(InProcessCluster.TIMEOUT)).isTrue();
        assertThat(thread.isVirtual()).isFalse();
    }

    /** Ratis would terminate the node, because its latest snapshot must never become older. */
    @Test
    void doesNotPublishAWriteOvertakenByANewerSnapshot() throws Exception {
        FutureTask<Void> write = new FutureTask<>(() -> {
            writer.write();
            return null;
        });
        Thread.ofPlatform().start(write);
        assertThat(requested.await(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        FutureTask<Void> installation = new FutureTask<>(() -> {
            writer.install(this::load);
            return null;
        });
        Thread installs = Thread.ofPlatform().start(installation);
        await().until(() -> installation.isDone() || installs.getState() == Thread.State.WAITING);

        reported.countDown();
        write.get(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        installation.get(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(writer.publishOrStart()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
        assertThat(files.getLatestSnapshot())
                .satisfies(latest -> assertThat(latest.getTermIndex()).isEqualTo(NEWER));
    }

    private void load() throws IOException {
        files.write(NEWER, CoordinatorState.empty());
        files.forceInstalled();
        assertThat(files.load()).isNotNull();
        applied = new SnapshotWriter.Checkpoint(NEWER, CoordinatorState.empty());
    }
}
