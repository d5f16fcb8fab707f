package dev.concordat.sample.transfer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;
import org.springframework.util.function.ThrowingSupplier;

/**
 * Stands in for the API of a payment provider, so that the sample needs no account with one. Each payment is a file, which no database transaction can undo. All operations are idempotent per key. Instances of the service must share the directory. Thread-safe.
 */
@Component
@Profile("fees")
class PaymentProvider {

    private final Path reserved;
    private final Path captured;

    PaymentProvider(@Value("${transfer.data-dir}") String directory) throws IOException {
        this.reserved = Files.createDirectories(Path.of(directory, "payments", "reserved"));
        this.captured = Files.createDirectories(Path.of(directory, "payments", "captured"));
    }

    /**
     * A captured payment.
     *
     * @param reference the id of the transfer's global transaction
     * @param cents the amount
     */
    record Payment(String reference, long cents) {}

    void reserve(String key, String reference, long cents) {
        io(() -> Files.writeString(reserved.resolve(key), reference + " " + cents));
    }

    void capture(String key) {
        if (!Files.exists(captured.resolve(key))) {
            io(() -> Files.move(reserved.resolve(key), captured.resolve(key), StandardCopyOption.ATOMIC_MOVE));
        }
    }

    /** Accepts an unknown key, because a cancel also follows a try that failed. */
    void release(String key) {
        io(() -> Files.deleteIfExists(reserved.resolve(key)));
    }

    int countReserved() {
        return list(reserved).size();
    }

    List<Payment> captured() {
        return list(captured).stream()
                .map(file -> io(() -> Files.readString(file)).split(" ", 2))
                .map(fields -> new Payment(fields[0], Long.parseLong(fields[1])))
                .toList();
    }

    private static List<Path> list(Path directory) {
        return io(() -> {
            try (Stream<Path> files = Files.list(directory)) {
                return files.toList();
            }
        });
    }

    private static <T> T io(ThrowingSupplier<T> operation) {
        return operation.get((message, e) -> new UncheckedIOException("The payment provider failed", (IOException) e));
    }
}
