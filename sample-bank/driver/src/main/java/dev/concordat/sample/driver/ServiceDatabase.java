package dev.concordat.sample.driver;

/**
 * The database of one service.
 *
 * @param name the service's name, with an underscore for each hyphen
 * @param url the JDBC URL
 * @param user the user that owns the database
 * @param password the user's password
 */
public record ServiceDatabase(String name, String url, String user, String password) {

    boolean isMariaDb() {
        return url.startsWith("jdbc:mariadb:");
    }
}
