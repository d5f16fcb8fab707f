package dev.concordat.participant.internal.jdbc.connection;

import java.sql.Connection;
import java.sql.SQLException;

/** Opens or borrows a connection. */
@FunctionalInterface
public interface ConnectionSupplier {

    Connection get() throws SQLException;
}
