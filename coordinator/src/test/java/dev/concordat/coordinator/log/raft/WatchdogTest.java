package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.health.DiskMonitor;
import dev.concordat.coordinator.health.HeapMonitor;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.Halt;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchdogTest {

    private final NodeVitals vitals = new NodeVitals();
    private final CountDownLatch looked = new CountDownLatch(1);

    @TempDir
    private Path directory;

    /**
     * With some collectors, a collection takes longer than a log may be unresponsive, and other threads keep running
     * meanwhile.
     */
    @Test
    void slowGarbageCollectionDoesNotBlockLogChecks() throws InterruptedException {
        Halt halt = (reason, cause) -> {};
        RaftOptions options = RaftOptions.of(
                "n1", "test", directory, List.of(new RaftOptions.Member("n1", "localhost", 24001)), false);
        DiskMonitor disk = new DiskMonitor(directory, 1, () -> 2, vitals);
        HeapMonitor heap = new HeapMonitor(new EndlessCollection(), vitals);

        try (Watchdog watchdog = new Watchdog(
                division(),
                () -> 0,
                () -> 0,
                disk,
                heap,
                () -> {},
                () -> {},
                vitals,
                new MembershipCheck(new NodeIdentity(options), RaftTransport.of(options), halt),
                halt)) {
            watchdog.start();

            assertThat(looked.await(5, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** Returns a division that records requests for its log and fails as if it were closing. */
    private RaftServer.Division division() {
        return (RaftServer.Division) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftServer.Division.class}, (self, method, arguments) -> {
                    if (method.getName().equals("getRaftLog")) {
                        looked.countDown();
                    }
                    throw new IllegalStateException("closing");
                });
    }

    private static final class EndlessCollection implements HeapMonitor.HeapProbe {

        @Override
        public long maxBytes() {
            return 100;
        }

        @Override
        public long freeBytes() {
            return 0;
        }

        @Override
        public void collect() {
            try {
                // A collection that hangs until the watchdog is closed.
                Thread.sleep(Long.MAX_VALUE);
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public long nanos() {
            return 0;
        }
    }
}
