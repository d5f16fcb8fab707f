package dev.concordat.participant.internal.jdbc.connection;

import java.sql.Connection;
import java.sql.SQLException;

/** Supplies a lazy connection with the same DataSource and login as the one that the application acquired. */
@FunctionalInterface
public interface ConnectionSupplier {

    Connection get() throws SQLException;
}
