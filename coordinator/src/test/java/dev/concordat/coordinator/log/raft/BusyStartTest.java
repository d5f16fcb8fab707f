package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The races of a first start on a busy machine, each of which would halt the node. */
class BusyStartTest {

    @Test
    void concurrentUpdatesOfTheIdentityKeepBothFlags(@TempDir Path directory) throws Exception {
        try (ExecutorService executor = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < 30; round++) {
                Path data = directory.resolve("n" + round);
                NodeIdentity identity = new NodeIdentity(RaftOptions.of(
                        "n1", "test", data, List.of(new RaftOptions.Member("n1", "127.0.0.1", 1)), false));
                identity.check();
                CyclicBarrier together = new CyclicBarrier(2);

                Future<?> member = executor.submit(() -> {
                    together.await();
                    identity.markMember();
                    return null;
                });
                together.await();
                identity.markJoined();
                member.get();

                assertThat(data.resolve("node.id")).content().contains("joined=true", "member=true");
            }
        }
    }

    @Test
    void interruptedThreadWritesTheVoteAndTheIdentityAndStaysInterrupted(@TempDir Path directory) throws IOException {
        boolean interrupted;
        Thread.currentThread().interrupt();
        try {
            try (OutputStream vote =
                    new AtomicFileOutputStream(directory.resolve("raft-meta").toFile())) {
                vote.write('v');
            }
            DurableFiles.write(directory.resolve("node.id"), out -> out.write('n'));
        } finally {
            interrupted = Thread.interrupted();
        }

        assertThat(interrupted).isTrue();
        assertThat(directory.resolve("raft-meta")).hasContent("v");
        assertThat(directory.resolve("node.id")).hasContent("n");
    }
}
