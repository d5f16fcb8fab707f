package dev.concordat.verification.support;

/** The JDBC drivers for a {@link MySqlServer}. Each works with both MariaDB and MySQL. */
public enum MySqlDriver {
    /** MariaDB Connector/J. */
    MARIADB("mariadb"),
    /** MySQL Connector/J. */
    MYSQL("mysql");

    private final String scheme;

    MySqlDriver(String scheme) {
        this.scheme = scheme;
    }

    /** Returns the same database with a URL that selects this driver. */
    public Database of(Database database) {
        String url = database.url().replaceFirst("^jdbc:[a-z]+:", "jdbc:" + scheme + ":");
        return new Database(database.name(), url, database.user(), database.password());
    }
}
