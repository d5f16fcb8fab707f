package dev.concordat.verification.support;

/** Creates the databases of a {@link MySqlServer}, each with a user of the same name. */
final class MySqlDatabases {

    private static final String PASSWORD = "concordat";

    private MySqlDatabases() {}

    static Database admin(boolean mariaDb, String hostAndPort) {
        return new Database("", url(mariaDb, hostAndPort, ""), "root", "");
    }

    static Database create(MySqlServer server, String name, String hostAndPort) {
        if (!name.matches("[a-z][a-z0-9_]{0,31}")) {
            throw new IllegalArgumentException("not a plain database name: " + name);
        }
        server.execute(
                "create database " + name,
                "create user " + name + " identified by '" + PASSWORD + "'",
                "grant all on " + name + ".* to " + name);
        if (!server.isMariaDb()) {
            server.execute("grant xa_recover_admin on *.* to " + name);
        }
        return new Database(name, url(server.isMariaDb(), hostAndPort, name), name, PASSWORD);
    }

    /** Without TLS, MySQL's default authentication needs the server's public key. */
    private static String url(boolean mariaDb, String hostAndPort, String name) {
        return "jdbc:%s://%s/%s?allowPublicKeyRetrieval=true"
                .formatted(mariaDb ? "mariadb" : "mysql", hostAndPort, name);
    }
}
