package dev.concordat.coordinator.security;

import dev.concordat.protocol.internal.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies a token that this node sends to others, from a file that contains only that token. The file is reread on
 * demand, at most once per {@link #PAUSE}. While it is unusable, the previous token stays in use. Thread-safe.
 */
public final class SecretFile implements Supplier<String> {

    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final int MAX_BYTES = 16 * 1024;
    private static final Pattern TOKEN = Pattern.compile("[!-~]{8,}");
    private static final Logger LOGGER = LoggerFactory.getLogger(SecretFile.class);

    private final Path file;
    private final LongSupplier nanos;
    private final AtomicLong lastLook;
    private volatile String token;
    private volatile boolean usable = true;

    private SecretFile(Path file, LongSupplier nanos) throws IOException {
        this.file = file;
        this.nanos = nanos;
        this.lastLook = new AtomicLong(nanos.getAsLong());
        this.token = read(file);
    }

    /**
     * Opens the file.
     *
     * @throws IllegalArgumentException if it is unusable; the message is a clause with the reason, without the token
     */
    public static SecretFile open(Path file) {
        return open(file, System::nanoTime);
    }

    static SecretFile open(Path file, LongSupplier nanos) {
        try {
            return new SecretFile(file, nanos);
        } catch (IOException e) {
            throw new IllegalArgumentException(TokenFile.reason(e), e);
        }
    }

    @Override
    public String get() {
        long last = lastLook.get();
        long now = nanos.getAsLong();
        if (now - last >= PAUSE.toNanos() && lastLook.compareAndSet(last, now)) {
            lookAgain();
        }
        return token;
    }

    private void lookAgain() {
        try {
            token = read(file);
            usable = true;
        } catch (IOException e) {
            if (usable) {
                usable = false;
                LOGGER.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("problem", TokenFile.reason(e))
                        .log("Could not use the file of a token; the previous token stays in use");
            }
        }
    }

    private static String read(Path file) throws IOException {
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException("it is larger than " + MAX_BYTES / 1024 + " KiB");
        }
        String text = TypedText.trim(TypedText.decode(Files.readAllBytes(file)));
        if (!TOKEN.matcher(text).matches()) {
            throw new IOException("it does not hold one word of at least 8 ASCII characters");
        }
        return text;
    }
}
