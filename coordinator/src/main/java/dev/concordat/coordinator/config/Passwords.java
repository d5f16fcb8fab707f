package dev.concordat.coordinator.config;

import dev.concordat.coordinator.security.SecretFile;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the properties {@code password} and {@code password-file} of a prefix. Messages never include a password. */
final class Passwords {

    private Passwords() {}

    /** Returns the source of the current password, which supplies null if neither property is set. */
    static Supplier<@Nullable String> read(
            String prefix, @Nullable String username, @Nullable String password, @Nullable String file) {
        if (file == null) {
            return () -> password;
        }
        String property = prefix + "password-file";
        if (password != null) {
            throw new InvalidConfigurationException(property, prefix + "password is set too", "Set only one of them");
        }
        if (username == null) {
            throw new InvalidConfigurationException(property, "it requires a username", "Set " + prefix + "username");
        }
        try {
            SecretFile secret = SecretFile.openPassword(Path.of(file));
            return () -> secret.get();
        } catch (IllegalArgumentException unusable) {
            throw new InvalidConfigurationException(
                    property,
                    "'" + file + "' cannot be used: " + unusable.getMessage(),
                    "Name a file that contains only the password");
        }
    }
}
