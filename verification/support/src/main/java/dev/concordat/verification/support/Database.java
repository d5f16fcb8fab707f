package dev.concordat.verification.support;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/**
 * Connection details of a new, empty database on a {@link PostgresServer}, owned by a role that is not a superuser.
 *
 * @param name the database's name
 * @param url the JDBC URL
 * @param user the owning role
 * @param password the role's password
 */
public record Database(String name, String url, String user, String password) {

    /** Opens a connection in auto-commit mode, which the caller must close. */
    public Connection connect() throws SQLException {
        return DriverManager.getConnection(url, user, password);
    }
}
