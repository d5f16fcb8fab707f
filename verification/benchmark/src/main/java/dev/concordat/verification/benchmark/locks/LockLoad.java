package dev.concordat.verification.benchmark.locks;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * Callers that lock and unlock as fast as they can.
 *
 * @param shared whether all callers contend for one lock, instead of using one each
 */
record LockLoad(int callers, boolean shared, Duration length) {

    /**
     * The result of one slice.
     *
     * @param cpuMillis the CPU time of all three nodes per pair
     */
    record Result(long pairs, double perSecond, double cpuMillis) {}

    Result run(LockServer server) throws InterruptedException {
        List<LockServer.Client> clients =
                IntStream.range(0, callers).parallel().mapToObj(server::connect).toList();
        Duration cpu = cpuOf(server);
        long start = System.nanoTime();
        long pairs = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            List<Future<Long>> counts = IntStream.range(0, callers)
                    .mapToObj(i -> threads.submit(
                            () -> pairs(clients.get(i), "lock-" + (shared ? 0 : i), start + length.toNanos())))
                    .toList();
            for (Future<Long> count : counts) {
                pairs += count.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(server.name() + " failed", e);
        }
        return new Result(
                pairs,
                pairs * 1e9 / (System.nanoTime() - start),
                cpuOf(server).minus(cpu).toNanos() / 1e6 / pairs);
    }

    private static long pairs(LockServer.Client client, String name, long end) throws IOException {
        try (client) {
            long pairs = 0;
            for (; System.nanoTime() < end; pairs++) {
                client.lockAndUnlock(name);
            }
            return pairs;
        }
    }

    private static Duration cpuOf(LockServer server) {
        return server.processes().stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }
}
