package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.health.NodeVitals;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests nodes whose virtual threads wait long for a carrier thread, as they do on a starved machine. Each scenario runs in
 * a process of its own, because it occupies all carriers.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class BusyCarriersTest {

    private static final int CARRIERS = 2;

    @TempDir
    private Path directory;

    @Test
    void requestThatWaitsForTheStatusDoesNotBlockTheLog() throws Exception {
        run(Scenario.STATUS_REQUEST);
    }

    @Test
    void nodeStaysUpWhileTheOwnerOfItsLockWaitsForACarrier() throws Exception {
        run(Scenario.SLOW_OWNER);
    }

    @Test
    @Tag("campaign")
    void nodeHaltsIfTheOwnerOfItsLockNeverGetsACarrier() throws Exception {
        run(Scenario.STUCK_OWNER);
    }

    private void run(Scenario scenario) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djdk.virtualThreadScheduler.parallelism=" + CARRIERS,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Nodes.class.getName(),
                        scenario.name(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private enum Scenario {
        STATUS_REQUEST,
        SLOW_OWNER,
        STUCK_OWNER
    }

    static final class Nodes {
        private final InProcessCluster cluster;
        private final String leader;
        private final RaftServer.Division division;
        private final CompletableFuture<Void> carriersFreed = new CompletableFuture<>();

        private Nodes(InProcessCluster cluster) throws Exception {
            cluster.startAll();
            this.cluster = cluster;
            this.leader = cluster.leader();
            this.division = cluster.division(leader);
        }

        public static void main(String[] arguments) {
            Path directory = Path.of(arguments[1]);
            int exitCode = 1;
            try {
                switch (Scenario.valueOf(arguments[0])) {
                    case STATUS_REQUEST -> new Nodes(new InProcessCluster(directory, 3)).statusRequest();
                    case SLOW_OWNER -> new Nodes(new InProcessCluster(directory, 1)).slowOwner();
                    case STUCK_OWNER -> new Nodes(new InProcessCluster(directory, 1)).stuckOwner();
                }
                exitCode = 0;
            } catch (Exception | AssertionError e) {
                e.printStackTrace(System.out);
            } finally {
                Runtime.getRuntime().halt(exitCode);
            }
        }

        /** The log's lock is fair, so every later thread would wait until the request's thread has had a carrier. */
        private void statusRequest() throws InterruptedException {
            awaitSample();
            awaitSample();
            Thread request = Thread.ofVirtual().unstarted(cluster.log(leader)::status);
            try (AutoCloseableLock unused = ((RaftLogBase) division.getRaftLog()).writeLock()) {
                request.start();
                await().until(() -> request.getState() == Thread.State.WAITING);
                occupyCarriers();
            }

            awaitSample();
            awaitSample();

            assertThat(cluster.halts).isEmpty();
            carriersFreed.complete(null);
            assertThat(request.join(TIMEOUT)).isTrue();
        }

        private void slowOwner() throws InterruptedException {
            lockWithoutCarrier();

            await().during(Duration.ofSeconds(StallDetector.CHECKS_UNTIL_STUCK + 3))
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.halts).isEmpty());

            carriersFreed.complete(null);
            awaitSample();
            assertThat(cluster.halts).isEmpty();
        }

        private void stuckOwner() throws InterruptedException {
            lockWithoutCarrier();

            await().atMost(Duration.ofMinutes(2)).until(() -> !cluster.halts.isEmpty());

            assertThat(cluster.haltCauses.peek()).hasMessageContaining("\"owner\" virtual RUNNABLE");
        }

        private void lockWithoutCarrier() throws InterruptedException {
            CompletableFuture<Void> resumed = new CompletableFuture<>();
            Thread owner = Thread.ofVirtual().name("owner").start(() -> {
                synchronized (division) {
                    resumed.join();
                }
            });
            await().until(() -> owner.getState() == Thread.State.WAITING);
            occupyCarriers();
            resumed.complete(null);
        }

        /** Uses no CPU time: the native frame of a stack walk pins a virtual thread to its carrier. */
        private void occupyCarriers() throws InterruptedException {
            CountDownLatch occupied = new CountDownLatch(CARRIERS);
            for (int i = 0; i < CARRIERS; i++) {
                Thread.ofVirtual()
                        .start(() -> StackWalker.getInstance().walk(frames -> {
                            occupied.countDown();
                            return carriersFreed.join();
                        }));
            }
            occupied.await();
        }

        /** Every sample sets the lag after it has passed the server's lock, and then takes the log's lock. */
        private void awaitSample() {
            NodeVitals vitals = cluster.vitals(leader);
            vitals.setApplyLag(-1);
            await().atMost(TIMEOUT).until(() -> vitals.applyLag() >= 0 || !cluster.halts.isEmpty());
        }
    }
}
