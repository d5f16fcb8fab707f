package dev.concordat.sample.driver;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Reads the sample's total repeatedly, and counts how often it differs from the opening total. Thread-safe. */
public final class TotalReads {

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
        try (JsonClient client = new JsonClient(Duration.ofSeconds(20))) {
            while (running.getAsBoolean()) {
                Optional<Boolean> conserved = read(client);
                conserved.map(equal -> equal ? right : wrong).orElse(failed).increment();
                Thread.sleep(conserved.isPresent() ? pause : pause.plusMillis(500));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<Boolean> read(JsonClient client) {
        JsonClient.Response response = client.get(total, Map.of());
        return response.status() == 200
                ? Optional.of(response.body().required("conserved").asBoolean())
                : Optional.empty();
    }
}
