package dev.concordat.coordinator.security;

import dev.concordat.protocol.internal.ReloadingFile;
import dev.concordat.protocol.internal.UserInput;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies a token that this node sends to others, from a file that contains only that token. The file is reread on
 * demand, at most once per second. While it is unusable, the previous token stays in use. Thread-safe.
 */
public final class SecretFile implements Supplier<String> {

    private static final int MAX_BYTES = 16 * 1024;
    private static final Pattern TOKEN = Pattern.compile("[!-~]{8,}");
    private static final Logger LOGGER = LoggerFactory.getLogger(SecretFile.class);

    private final ReloadingFile<String> token;

    private SecretFile(Path file, LongSupplier nanos) {
        this.token = new ReloadingFile<>(file, MAX_BYTES, SecretFile::parse, nanos, () -> {}, problem -> LOGGER.atWarn()
                .addKeyValue("file", file)
                .addKeyValue("problem", problem)
                .log("Could not use the file of a token; the previous token stays in use"));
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
        return new SecretFile(file, nanos);
    }

    @Override
    public String get() {
        return token.get();
    }

    private static String parse(String content) {
        String text = UserInput.trim(content);
        if (!TOKEN.matcher(text).matches()) {
            throw new IllegalArgumentException("it does not hold one word of at least 8 ASCII characters");
        }
        return text;
    }
}
