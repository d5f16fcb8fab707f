package dev.concordat.verification.stack;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Reads the sample's total repeatedly, and counts how often it differs from the opening total. Thread-safe. */
public final class TotalReads {
    private static final JsonMapper JSON = new JsonMapper();

    private final HttpRequest request;
    private final LongAdder right = new LongAdder();
    private final LongAdder wrong = new LongAdder();
    private final LongAdder failed = new LongAdder();

    private TotalReads(URI total) {
        this.request =
                HttpRequest.newBuilder(total).timeout(Duration.ofSeconds(20)).build();
    }

    /** Returns reads from a snapshot, of which none may be wrong. */
    public static TotalReads consistent(URI transferService) {
        return new TotalReads(transferService.resolve("/total"));
    }

    /** Returns reads without a snapshot, as the negative control. */
    public static TotalReads plain(URI transferService) {
        return new TotalReads(transferService.resolve("/total?consistent=false"));
    }

    /** Starts the readers, which pause after each read. The future completes once {@code running} is false. */
    public CompletableFuture<Void> start(int readers, Duration pause, BooleanSupplier running) {
        return CompletableFuture.allOf(Stream.generate(
                        () -> CompletableFuture.runAsync(() -> readWhile(running, pause), Thread::startVirtualThread))
                .limit(readers)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the number of reads that returned a total, right or wrong. */
    public long succeeded() {
        return right.sum() + wrong.sum();
    }

    public long wrong() {
        return wrong.sum();
    }

    @Override
    public String toString() {
        return "%s right, %s wrong, %s failed".formatted(right, wrong, failed);
    }

    private void readWhile(BooleanSupplier running, Duration pause) {
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            while (running.getAsBoolean()) {
                Optional<Boolean> conserved = read(http);
                conserved.map(equal -> equal ? right : wrong).orElse(failed).increment();
                Thread.sleep(conserved.isPresent() ? pause : pause.plusMillis(500));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<Boolean> read(HttpClient http) throws InterruptedException {
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200
                    ? Optional.of(
                            JSON.readTree(response.body()).required("conserved").asBoolean())
                    : Optional.empty();
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }
}
