package dev.concordat.verification.pools;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;

/** The database servers, each of which starts on first use. */
public enum Server {
    POSTGRESQL,
    MARIADB;

    public Database createDatabase() {
        return switch (this) {
            case POSTGRESQL -> PostgresServer.shared().createDatabase();
            case MARIADB -> MySqlServer.shared().createDatabase();
        };
    }
}
