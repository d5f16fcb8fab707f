package dev.concordat.protocol.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the parsed content of a small text file, such as a token file. The file is reread on use, at most once per
 * {@link #INTERVAL}. While it is unusable, the previous value stays in effect. Thread-safe.
 */
public final class ReloadingFile<T> implements Supplier<T> {

    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Path file;
    private final int maxBytes;
    private final Function<String, T> parser;
    private final LongSupplier nanos;
    private final Runnable onChange;
    private final Consumer<String> onFailure;
    private final AtomicLong lastCheck;
    private volatile T value;

    /** Detects changes without keeping the file's secrets in memory. */
    private volatile byte[] digest;

    private volatile @Nullable String problem;

    /**
     * Reads the file for the first time.
     *
     * @param parser throws {@link IllegalArgumentException} for invalid content, with a message that holds no secret
     * @param onChange called after new content has taken effect
     * @param onFailure receives the reason for a failed reload, unless the previous one failed for the same reason
     * @throws IllegalArgumentException if the file is unusable; the message is a clause with the reason
     */
    public ReloadingFile(
            Path file,
            int maxBytes,
            Function<String, T> parser,
            LongSupplier nanos,
            Runnable onChange,
            Consumer<String> onFailure) {
        this.file = file;
        this.maxBytes = maxBytes;
        this.parser = parser;
        this.nanos = nanos;
        this.onChange = onChange;
        this.onFailure = onFailure;
        this.lastCheck = new AtomicLong(nanos.getAsLong());
        String text = read(file, maxBytes);
        this.value = parser.apply(text);
        this.digest = Sha256.of(text);
    }

    @Override
    public T get() {
        long last = lastCheck.get();
        long now = nanos.getAsLong();
        if (now - last >= INTERVAL.toNanos() && lastCheck.compareAndSet(last, now)) {
            reload();
        }
        return value;
    }

    private void reload() {
        try {
            String text = read(file, maxBytes);
            value = parser.apply(text);
            byte[] newDigest = Sha256.of(text);
            if (problem != null || !Arrays.equals(newDigest, digest)) {
                digest = newDigest;
                problem = null;
                onChange.run();
            }
        } catch (IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(problem)) {
                problem = reason;
                onFailure.accept(reason);
            }
        }
    }

    private static String read(Path file, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IllegalArgumentException("it is larger than " + maxBytes / 1024 + " KiB");
            }
            return UserInput.decode(bytes);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("there is no such file", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException("this process may not read it", e);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("it is not UTF-8 text", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(String.valueOf(e.getMessage()), e);
        }
    }
}
