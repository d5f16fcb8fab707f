package dev.concordat.participant.internal.jdbc.connection;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Lets a feature put its own JDBC wrappers between the application and the starter's. Thread-safe. */
public interface DataSourceDecorator {

    /**
     * Borrows a connection of a participating DataSource, and returns what the application receives.
     *
     * @param source returns an {@link EnlistingConnection}, or a connection that another DataSource has already decorated
     */
    Connection borrow(ConnectionSupplier source) throws SQLException;

    /** Wraps a DataSource that does not participate. {@code description} names it and gives the reason. */
    DataSource wrapExcluded(String description, DataSource excluded);
}
