package dev.concordat.coordinator.security;

import dev.concordat.protocol.internal.ReloadingFile;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates callers by the tokens that a file currently lists. The file is reread as requests arrive, at most once
 * per second, so an added or removed token takes effect within that time. While the file is unusable, its
 * previous content stays in force. Thread-safe.
 */
public final class TokenFile implements TokenAuthenticator {

    static final int MAX_BYTES = 512 * 1024;

    private static final Logger LOGGER = LoggerFactory.getLogger(TokenFile.class);

    private final ReloadingFile<TokenList> tokens;

    TokenFile(Path file, LongSupplier nanos) {
        this.tokens = new ReloadingFile<>(
                file,
                MAX_BYTES,
                TokenList::parse,
                nanos,
                () -> LOGGER.atInfo().addKeyValue("file", file).log("Tokens have changed"),
                problem -> LOGGER.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("problem", problem)
                        .log("The token file cannot be used; the previous tokens stay in use"));
    }

    /**
     * Opens the file.
     *
     * @throws IllegalArgumentException if it is unusable; the message is a clause with the reason, without any token
     */
    public static TokenFile open(Path file) {
        return new TokenFile(file, System::nanoTime);
    }

    @Override
    public @Nullable Caller authenticate(String token) {
        return tokens.get().authenticate(token);
    }
}
