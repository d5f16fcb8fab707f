package dev.concordat.participant.internal.settings;

import dev.concordat.protocol.internal.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the tokens in a file, one per line: either the token that this service sends to the coordinators, or those
 * that it accepts from them. The file is reread on use, at most once per {@link #PAUSE}. While it is unusable, the
 * previous tokens remain in effect. Thread-safe.
 */
public final class TokenFile implements Supplier<List<String>> {

    static final Duration PAUSE = Duration.ofSeconds(1);

    /** Allows an old token and its successor during a rotation, with some headroom. */
    static final int MOST = 16;

    private static final int MAX_BYTES = 16 * 1024;
    private static final Pattern TOKEN = Pattern.compile("[!-~]+");
    private static final Logger LOG = LoggerFactory.getLogger(TokenFile.class);

    private final Path file;
    private final int most;
    private final LongSupplier nanos;
    private final AtomicLong lastLook;
    private volatile List<String> tokens;
    private volatile @Nullable String problem;

    private TokenFile(Path file, int most, LongSupplier nanos) throws IOException {
        this.file = file;
        this.most = most;
        this.nanos = nanos;
        this.lastLook = new AtomicLong(nanos.getAsLong());
        this.tokens = read();
    }

    /**
     * Returns the token that this service sends to the coordinators; null if it has none.
     *
     * @param token the value of the token property
     * @param file the file that contains the token instead
     */
    public static @Nullable Supplier<String> shown(@Nullable String token, @Nullable String file) {
        return shown("concordat.coordinator.token", token, file);
    }

    /** Like {@link #shown(String, String)}, for the token property of another cluster. */
    public static @Nullable Supplier<String> shown(String property, @Nullable String token, @Nullable String file) {
        Supplier<List<String>> one = of(property, token, file, 1);
        return one == null ? null : () -> one.get().get(0);
    }

    /** Returns the tokens of which a callback must carry one; null if callbacks need no token. */
    public static @Nullable Supplier<List<String>> taken(@Nullable String token, @Nullable String file) {
        return of("concordat.participant.token", token, file, MOST);
    }

    private static @Nullable Supplier<List<String>> of(
            String property, @Nullable String token, @Nullable String file, int most) {
        if (file == null) {
            return token == null ? null : () -> List.of(token);
        }
        if (token != null) {
            throw new InvalidSettingException(
                    property + "-file and " + property + " are both set.", "Remove one of them.");
        }
        return open(property + "-file", Path.of(file), most, System::nanoTime);
    }

    static TokenFile open(String property, Path file, int most, LongSupplier nanos) {
        try {
            return new TokenFile(file, most, nanos);
        } catch (IOException e) {
            throw new InvalidSettingException(
                    property + " is '" + file + "', which cannot be used: " + reason(e) + ".",
                    most == 1
                            ? "Write the token into that file, and nothing else."
                            : "Write each valid token on its own line, and nothing else.");
        }
    }

    @Override
    public List<String> get() {
        long last = lastLook.get();
        long now = nanos.getAsLong();
        if (now - last >= PAUSE.toNanos() && lastLook.compareAndSet(last, now)) {
            lookAgain();
        }
        return tokens;
    }

    private void lookAgain() {
        try {
            tokens = read();
            problem = null;
        } catch (IOException e) {
            String reason = reason(e);
            if (!reason.equals(problem)) {
                problem = reason;
                LOG.warn(
                        "Could not reload a token file, keeping the previous tokens, file={}, problem={}",
                        file,
                        reason);
            }
        }
    }

    private List<String> read() throws IOException {
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException("it is larger than " + MAX_BYTES / 1024 + " KiB");
        }
        List<String> words = TypedText.decode(Files.readAllBytes(file))
                .lines()
                .map(TypedText::trim)
                .filter(line -> !line.isEmpty())
                .toList();
        if (words.isEmpty()
                || words.size() > most
                || !words.stream().allMatch(word -> TOKEN.matcher(word).matches())) {
            throw new IOException(
                    most == 1
                            ? "it does not contain exactly one word of ASCII characters"
                            : "it does not contain 1 to " + most + " words of ASCII characters, one per line");
        }
        return words;
    }

    private static String reason(IOException failure) {
        return failure.getClass() == IOException.class
                ? String.valueOf(failure.getMessage())
                : failure.getClass().getSimpleName().replace("Exception", "");
    }
}
