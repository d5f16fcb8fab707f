package dev.concordat.test.internal;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/** The secret that one user's services share. It is not a constant, because services listen on every interface by default. */
final class DevelopmentSecret {

    private static final Logger LOG = LoggerFactory.getLogger(DevelopmentSecret.class);
    private static final int BYTES = 32;

    private DevelopmentSecret() {}

    /** Reads the secret from the user's home directory, after creating it if necessary. */
    static String read(Environment environment) {
        Path file = Path.of(environment.getRequiredProperty("user.home"), ".concordat", "development-secret");
        try {
            if (!Files.exists(file)) {
                create(file);
            }
            LOG.info(
                    "Using the development secret. A service without the DevelopmentCoordinator needs it in"
                            + " concordat.propagation.secrets, file={}",
                    file);
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new InvalidSettingException(
                    "Could not create or read the development secret in " + file + ": " + e + ".",
                    "Make that directory writable, or set concordat.propagation.secrets to the same value in all services.");
        }
    }

    /** Only its owner can read a temporary file. The link publishes it whole, and never replaces another service's secret. */
    private static void create(Path file) throws IOException {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        Path draft = Files.createTempFile(
                Files.createDirectories(Objects.requireNonNull(file.getParent())), "secret", ".tmp");
        try {
            Files.createLink(file, Files.writeString(draft, HexFormat.of().formatHex(random)));
        } catch (FileAlreadyExistsException e) {
            LOG.debug("Another service has just created the development secret, file={}", file);
        } finally {
            Files.delete(draft);
        }
    }
}
