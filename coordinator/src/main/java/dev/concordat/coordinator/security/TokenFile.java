package dev.concordat.coordinator.security;

import dev.concordat.protocol.internal.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates callers by the tokens that a file currently lists. The file is reread as requests arrive, at most once
 * per {@link #PAUSE}, so an added or removed token takes effect within that time. While the file is unusable, its
 * previous content stays in force. Thread-safe.
 */
public final class TokenFile implements Bearers {

    static final Duration PAUSE = Duration.ofSeconds(1);
    static final int MAX_BYTES = 512 * 1024;

    private static final Logger LOGGER = LoggerFactory.getLogger(TokenFile.class);

    private final Path file;
    private final LongSupplier nanos;
    private final AtomicLong lastLook;
    private volatile Reading now;

    /**
     * The result of reading the file.
     *
     * @param seen a fingerprint of the content or the failure, for detecting changes
     * @param problem why the content is not in force; null if it is
     */
    private record Reading(String seen, @Nullable String problem, TokenList inForce) {}

    private TokenFile(Path file, LongSupplier nanos, Reading first) {
        this.file = file;
        this.nanos = nanos;
        this.lastLook = new AtomicLong(nanos.getAsLong());
        this.now = first;
    }

    /**
     * Opens the file.
     *
     * @throws IllegalArgumentException if it is unusable; the message is a clause with the reason, without any token
     */
    public static TokenFile open(Path file) {
        return open(file, System::nanoTime);
    }

    static TokenFile open(Path file, LongSupplier nanos) {
        try {
            byte[] text = read(file);
            return new TokenFile(file, nanos, new Reading(seen(text), null, TokenList.parse(TypedText.decode(text))));
        } catch (IOException e) {
            throw new IllegalArgumentException(reason(e), e);
        }
    }

    @Override
    public @Nullable Caller callerOf(String token) {
        long last = lastLook.get();
        long time = nanos.getAsLong();
        if (time - last >= PAUSE.toNanos() && lastLook.compareAndSet(last, time)) {
            lookAgain();
        }
        return now.inForce().callerOf(token);
    }

    private void lookAgain() {
        Reading before = now;
        Reading after = reading(before.inForce());
        if (after.seen().equals(before.seen())) {
            return;
        }
        now = after;
        if (after.problem() == null) {
            LOGGER.atInfo().addKeyValue("file", file).log("Tokens have changed");
        } else {
            LOGGER.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("problem", after.problem())
                    .log("The token file cannot be used; the previous tokens stay in use");
        }
    }

    private Reading reading(TokenList before) {
        String seen = "";
        try {
            byte[] text = read(file);
            seen = seen(text);
            return new Reading(seen, null, TokenList.parse(TypedText.decode(text)));
        } catch (IOException e) {
            return new Reading(seen + reason(e), reason(e), before);
        } catch (IllegalArgumentException malformed) {
            return new Reading(seen, malformed.getMessage(), before);
        }
    }

    private static byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("it is larger than " + MAX_BYTES / 1024 + " KiB");
            }
            return bytes;
        }
    }

    private static String seen(byte[] text) {
        return HexFormat.of().formatHex(TokenList.digest(text));
    }

    static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException missing -> "there is no such file";
            case AccessDeniedException denied -> "this process may not read it";
            case CharacterCodingException coding -> "it is not UTF-8 text";
            default -> String.valueOf(failure.getMessage());
        };
    }
}
