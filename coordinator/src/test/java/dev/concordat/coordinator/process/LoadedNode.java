package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A coordinator process with one client that commits throughout a test. Closing it requires that none of those commits failed. */
final class LoadedNode implements AutoCloseable {

    final NodeProcess process;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletableFuture<LongSummaryStatistics> commits;
    private volatile boolean stopping;

    LoadedNode(Path directory, String heap, String... arguments) throws IOException {
        process = NodeProcess.start(
                directory.resolve("output"),
                directory.resolve("data"),
                "export _JAVA_OPTIONS='-Xms%1$s -Xmx%1$s';".formatted(heap),
                arguments);
        commits = CompletableFuture.supplyAsync(this::commitContinuously, threads);
    }

    private LongSummaryStatistics commitContinuously() {
        LongSummaryStatistics millis = new LongSummaryStatistics();
        do {
            long start = System.nanoTime();
            assertThat(commit()).startsWith("200");
            millis.accept(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        } while (!stopping);
        return millis;
    }

    String commit() {
        return send(
                "POST",
                "/v1/transactions/" + NodeProcess.identifier() + "/commit",
                "{'branches':[{'branch':'1','participant':'p','vote':'read-only'}]}");
    }

    /** Sends JSON with single quotes, and returns the status and the body. */
    String send(String method, String path, String body) {
        try {
            HttpURLConnection connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + process.port() + path)
                    .toURL()
                    .openConnection();
            connection.setRequestMethod(method);
            connection.setReadTimeout((int) Duration.ofMinutes(10).toMillis());
            if (!body.isEmpty()) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/json");
                connection.getOutputStream().write(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            }
            int status = connection.getResponseCode();
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return status + " " + new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    CompletableFuture<String> inBackground(Supplier<String> request) {
        return CompletableFuture.supplyAsync(request, threads);
    }

    /** Sends numbered requests from several clients, and requires that all succeed. */
    void sendAll(int count, int clients, IntFunction<String> request) {
        AtomicInteger next = new AtomicInteger();
        Runnable client = () -> {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                assertThat(request.apply(i)).startsWith("20");
            }
        };
        Stream.generate(() -> CompletableFuture.runAsync(client, threads))
                .limit(clients)
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Stops the commits, and prints their latency. */
    void stopCommits() {
        stopping = true;
        System.out.println("Unrelated commits, in ms: " + commits.join());
    }

    @Override
    public void close() {
        try (threads;
                process) {
            stopCommits();
        }
    }
}
