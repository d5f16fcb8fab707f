package dev.concordat.participant.internal.spring.settings;

import dev.concordat.protocol.internal.ReloadingFile;
import dev.concordat.protocol.internal.UnexpandedVariables;
import dev.concordat.protocol.internal.UserInput;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the token that this service sends to the coordinators, from a file. The file is reread on use, at most once
 * per second. While it is unusable, the previous token remains in effect. Thread-safe.
 */
public final class TokenFile implements Supplier<String> {

    private static final int MAX_BYTES = 16 * 1024;
    private static final Pattern TOKEN = Pattern.compile("[!-~]+");
    private static final Logger LOG = LoggerFactory.getLogger(TokenFile.class);

    private final ReloadingFile<String> token;

    private TokenFile(Path file, LongSupplier nanoClock) {
        this.token = new ReloadingFile<>(
                file,
                MAX_BYTES,
                TokenFile::parse,
                nanoClock,
                () -> {},
                problem -> LOG.warn(
                        "Could not reload a token file, keeping the previous token, file={}, problem={}",
                        file,
                        problem));
    }

    /**
     * Returns the token that this service sends to the coordinators; null if it has none.
     *
     * @param token the value of the token property
     * @param file the file that contains the token instead
     */
    public static @Nullable Supplier<String> clientToken(@Nullable String token, @Nullable String file) {
        return clientToken("concordat.coordinator.token", token, file);
    }

    /** Like {@link #clientToken(String, String)}, for the token property of another cluster. */
    public static @Nullable Supplier<String> clientToken(
            String property, @Nullable String token, @Nullable String file) {
        if (file == null) {
            return token == null ? null : () -> token;
        }
        if (token != null) {
            throw new InvalidSettingException(
                    property + "-file and " + property + " are both set.", "Remove one of them.");
        }
        return open(property + "-file", Path.of(file), System::nanoTime);
    }

    static TokenFile open(String property, Path file, LongSupplier nanoClock) {
        try {
            return new TokenFile(file, nanoClock);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(
                    property + " is '" + file + "', which cannot be used: " + e.getMessage() + ".",
                    "Write the token into that file, and nothing else.");
        }
    }

    @Override
    public String get() {
        return token.get();
    }

    private static String parse(String text) {
        List<String> lines = text.lines()
                .map(UserInput::trim)
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.size() != 1 || !TOKEN.matcher(lines.get(0)).matches()) {
            throw new IllegalArgumentException("it does not contain exactly one word of ASCII characters");
        }
        if (UnexpandedVariables.occurIn(lines.get(0))) {
            throw new IllegalArgumentException("it contains the name of a variable instead of a token");
        }
        return lines.get(0);
    }
}
