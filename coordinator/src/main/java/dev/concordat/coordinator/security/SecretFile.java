package dev.concordat.coordinator.security;

import dev.concordat.protocol.internal.ReloadingFile;
import dev.concordat.protocol.internal.UnexpandedVariables;
import dev.concordat.protocol.internal.UserInput;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies a token or password that this node sends, from a file that contains nothing else. The file is reread on
 * demand, at most once per second. While it is unusable, the previous value stays in use. Thread-safe.
 */
public final class SecretFile implements Supplier<String> {

    private static final int MAX_BYTES = 16 * 1024;
    private static final Pattern TOKEN = Pattern.compile("[!-~]{8,}");
    private static final Logger LOGGER = LoggerFactory.getLogger(SecretFile.class);

    private final ReloadingFile<String> token;

    private SecretFile(Path file, Function<String, String> parser, LongSupplier nanos) {
        this.token = new ReloadingFile<>(
                file,
                MAX_BYTES,
                parser,
                nanos,
                () -> {},
                problem -> LOGGER.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("problem", problem)
                        .log("Could not use the file of a secret; the previous value stays in use"));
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
        return new SecretFile(file, SecretFile::parse, nanos);
    }

    /**
     * Opens a file with a password: one line, in which spaces are significant.
     *
     * @throws IllegalArgumentException if it is unusable; the message is a clause with the reason, without the password
     */
    public static SecretFile openPassword(Path file) {
        return new SecretFile(file, SecretFile::parsePassword, System::nanoTime);
    }

    private static String parsePassword(String content) {
        List<String> lines = content.replace("\uFEFF", "")
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.size() != 1) {
            throw new IllegalArgumentException("it does not hold exactly one line");
        }
        if (UnexpandedVariables.isBracketed(lines.getFirst())) {
            throw new IllegalArgumentException("it holds the name of a variable instead of a password");
        }
        return lines.getFirst();
    }

    @Override
    public String get() {
        return token.get();
    }

    private static String parse(String content) {
        String text = UserInput.trim(content);
        if (UnexpandedVariables.occurIn(text)) {
            throw new IllegalArgumentException("it holds the name of a variable instead of a token");
        }
        if (!TOKEN.matcher(text).matches()) {
            throw new IllegalArgumentException("it does not hold one word of at least 8 ASCII characters");
        }
        return text;
    }
}
