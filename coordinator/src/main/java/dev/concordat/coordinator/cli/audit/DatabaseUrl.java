package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Secrets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed JDBC URL.
 *
 * @param url the URL for the driver
 * @param hostAndPort host and port as written
 * @param name the database name
 */
record DatabaseUrl(String url, String hostAndPort, String name) {

    private static final Pattern URL_PATTERN = Pattern.compile(
            "jdbc:(?:postgresql|mysql|mariadb):(?://(?<place>[^/?@]+)/)?(?<name>[^/?@:]+)(?<query>\\?.*)?");
    private static final Pattern SECRET = Pattern.compile("[?&;][a-z.]*password[0-9]?=", Pattern.CASE_INSENSITIVE);

    /**
     * Parses a URL.
     *
     * @throws ClientFailure if it is not the URL of a supported product, names no database, or contains a password
     */
    static DatabaseUrl parse(String text) {
        Matcher matcher = URL_PATTERN.matcher(text);
        if (SECRET.matcher(text).find()) {
            throw new ClientFailure(
                    "--database has a password in it, which every user of this machine can read",
                    "Put it into the environment as " + Secrets.PASSWORD + " or " + Secrets.MYSQL_PASSWORD
                            + ", or into ~/.pgpass");
        }
        if (!matcher.matches()) {
            throw new ClientFailure(
                    "--database=" + redact(text) + " is not a JDBC URL of PostgreSQL, MySQL or MariaDB",
                    "Write jdbc:postgresql://host:port/database (or jdbc:mysql:, jdbc:mariadb:), without a user or password before the host");
        }
        String hostAndPort = matcher.group("place");
        return new DatabaseUrl(text, hostAndPort == null ? "localhost" : hostAndPort, matcher.group("name"));
    }

    ProductReader product() {
        return url.startsWith("jdbc:postgresql:") ? new PostgresReader() : new MySqlReader();
    }

    /** Returns the URL without its parameters, which may be sensitive. */
    String redacted() {
        return url.replaceAll("(?s)\\?.*", "");
    }

    /** Hides the whole text if it may contain a password, which can have any character and so cannot be cut out. */
    private static String redact(String text) {
        return text.contains("@") || text.toLowerCase(Locale.ROOT).contains("pass")
                ? "…"
                : text.replaceAll("(?s)\\?.*", "");
    }
}
