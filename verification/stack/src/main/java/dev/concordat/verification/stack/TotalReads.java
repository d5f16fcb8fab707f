package dev.concordat.verification.stack;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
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

    private final URI total;
    private final LongAdder right = new LongAdder();
    private final LongAdder wrong = new LongAdder();
    private final LongAdder failed = new LongAdder();

    private TotalReads(URI total) {
        this.total = total;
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
        Http http = new Http(Duration.ofSeconds(20));
        try (HttpClient connections = http.client()) {
            while (running.getAsBoolean()) {
                Optional<Boolean> conserved = read(http);
                conserved.map(equal -> equal ? right : wrong).orElse(failed).increment();
                Thread.sleep(conserved.isPresent() ? pause : pause.plusMillis(500));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<Boolean> read(Http http) throws InterruptedException {
        try {
            HttpResponse<String> response = http.get(total);
            return response.statusCode() == 200
                    ? Optional.of(
                            JSON.readTree(response.body()).required("conserved").asBoolean())
                    : Optional.empty();
        } catch (IOException unreachable) {
            return Optional.empty();
        }
    }
}
