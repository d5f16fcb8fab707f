package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.internal.UserInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The commands' secrets. They are never printed, and never passed on the command line, where every user of the machine
 * could read them.
 *
 * @param token sent to the coordinators, if they require one
 * @param password the database role's password; without it the driver reads the file named by {@code PGPASSFILE}
 * @param mySqlPassword the password for MySQL and MariaDB, if it differs
 */
public record Secrets(
        @Nullable String token,
        @Nullable String password,
        @Nullable String mySqlPassword) {

    public static final String TOKEN = "CONCORDAT_TOKEN";
    public static final String PASSWORD = "PGPASSWORD";
    public static final String MYSQL_PASSWORD = "MYSQL_PWD";

    private static final int MAX_FILE_BYTES = 1024 * 1024;
    private static final Pattern VISIBLE = Pattern.compile("[\\x21-\\x7e]+");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    /**
     * Reads the secrets from the environment, but takes the token from the first line of the file if one is named.
     *
     * @throws ClientFailure if the file cannot be read, or holds no token
     */
    public static Secrets of(Map<String, String> environment, @Nullable String tokenFile) {
        if (tokenFile == null) {
            return of(environment);
        }
        String token;
        try (InputStream file = Files.newInputStream(Path.of(UserInput.path(tokenFile)))) {
            token = UserInput.trim(UserInput.decode(file.readNBytes(MAX_FILE_BYTES))
                    .lines()
                    .findFirst()
                    .orElse(""));
        } catch (IOException | InvalidPathException unreadable) {
            throw new ClientFailure(
                    "--token-file=" + tokenFile + " cannot be read ("
                            + unreadable.getClass().getSimpleName() + ")",
                    "Name a file that you may read, with the token in its first line");
        }
        if (!VISIBLE.matcher(token).matches()) {
            throw new ClientFailure(
                    "The first line of " + tokenFile + " is no token",
                    "It must have visible ASCII characters only, as tokens of concordat.security have");
        }
        Secrets fromEnvironment = of(environment);
        return new Secrets(token, fromEnvironment.password(), fromEnvironment.mySqlPassword());
    }

    /**
     * Reads the secrets from the environment; empty values count as absent. Malformed ones are rejected here, because a
     * library that rejects them might print them.
     *
     * @throws ClientFailure if a secret has invalid characters, such as control characters; the message omits the value
     */
    public static Secrets of(Map<String, String> environment) {
        String token = emptyToNull(UserInput.trim(environment.getOrDefault(TOKEN, "")));
        if (token != null && !VISIBLE.matcher(token).matches()) {
            throw malformed(TOKEN, "visible ASCII characters only, as every token has");
        }
        return new Secrets(token, password(environment, PASSWORD), password(environment, MYSQL_PASSWORD));
    }

    /** Warns if the token is sent unencrypted. Nodes may use plain HTTP (ADR 26), so this is not an error. */
    public void warnIfUnencrypted(List<URI> urls, PrintStream err) {
        if (token != null) {
            CoordinatorUrls.unencrypted(urls).forEach(url -> err.println("the token goes to " + url + " unencrypted"));
        }
    }

    private static @Nullable String password(Map<String, String> environment, String name) {
        String password = emptyToNull(environment.getOrDefault(name, ""));
        if (password != null && CONTROL.matcher(password).find()) {
            throw malformed(name, "no control characters");
        }
        return password;
    }

    private static @Nullable String emptyToNull(String value) {
        return value.isEmpty() ? null : value;
    }

    private static ClientFailure malformed(String name, String requirement) {
        return new ClientFailure(
                "The value of " + name + " in the environment cannot be used; it must have " + requirement,
                "If it was read from a file, check for a trailing line break");
    }

    @Override
    public String toString() {
        return "Secrets";
    }
}
