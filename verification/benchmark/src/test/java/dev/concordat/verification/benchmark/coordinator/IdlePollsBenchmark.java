package dev.concordat.verification.benchmark.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.PollRequest;
import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.support.Jcmd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures what 1,000 idle instances cost a node with a 512 MB heap: with leases alone, as with callbacks, and then with an open poll each. */
class IdlePollsBenchmark {

    private static final int INSTANCES = 1_000;
    private static final Duration LEASE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration WARM_UP = Duration.ofSeconds(15);
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("benchmark.load", 20));
    private static final Pattern LIVE = Pattern.compile("Total +\\d+ +(\\d+)");

    private final Report report = new Report("idle-polls");
    private final AtomicInteger failed = new AtomicInteger();

    @Test
    void measuresTheCostOfIdleInstances(@TempDir Path directory) throws Exception {
        failed.set(0);
        try (SmallNode node = SmallNode.start(directory, "-Xmx512m");
                ExecutorService instances = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                IntStream.range(0, INSTANCES).forEach(i -> instances.execute(() -> renew(node, i)));
                long before = measureHeap("Leases alone", node);
                IntStream.range(0, INSTANCES).forEach(i -> instances.execute(() -> poll(node, i)));
                long after = measureHeap("Leases and polls", node);
                report.add("The polls take %d MB".formatted((after - before) >> 20));
                assertThat(failed).hasValue(0);
            } finally {
                instances.shutdownNow();
            }
        }
    }

    private void renew(SmallNode node, int instance) {
        repeat(LEASE_INTERVAL, instance, () -> {
            int status = node.put(
                            "/v1/participants/service-" + instance % 100 + "/instances/i" + instance,
                            "{\"channel\":\"i" + instance + "\"}")
                    .statusCode();
            Thread.sleep(LEASE_INTERVAL);
            return status;
        });
    }

    private void poll(SmallNode node, int instance) {
        String body = "{\"participant\":\"service-%d\",\"channel\":\"i%d\",\"slot\":0,\"timeout\":\"%s\"}"
                .formatted(instance % 100, instance, PollRequest.MAX_TIMEOUT);
        repeat(PollRequest.MAX_TIMEOUT, instance, () -> node.post(PollRequest.PATH, body)
                .statusCode());
    }

    /** Spreads the first requests over the interval, and ends when it is interrupted. */
    private void repeat(Duration interval, int instance, Callable<Integer> request) {
        try {
            Thread.sleep(interval.multipliedBy(instance).dividedBy(INSTANCES));
            int status;
            do {
                status = request.call();
            } while (status == 200);
            failed.incrementAndGet();
        } catch (InterruptedException finished) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            failed.incrementAndGet();
        }
    }

    private long measureHeap(String description, SmallNode node) throws IOException, InterruptedException {
        Thread.sleep(WARM_UP);
        Duration before = node.handle().info().totalCpuDuration().orElseThrow();
        Thread.sleep(MEASURED);
        Duration cpu = node.handle().info().totalCpuDuration().orElseThrow().minus(before);

        long bytes = LIVE.matcher(Jcmd.run(node.handle(), List.of("GC.class_histogram")))
                .results()
                .mapToLong(total -> Long.parseLong(total.group(1)))
                .sum();
        report.add(String.format(
                "%s: %.1f %% of one core, %d MB of live heap",
                description, 100.0 * cpu.toMillis() / MEASURED.toMillis(), bytes >> 20));
        return bytes;
    }
}
