package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The SQL of a product whose rows name the transaction that has written them. The conditions concern a row of a query's only table. */
public interface RowVersions {

    /** Returns the condition that this transaction has written the row. It must have a locked row. */
    String isOwn();

    /** Queries which transactions have committed, on the driver's own connection. Opens no transaction, and returns null in a failed one. */
    @Nullable
    String snapshot(Connection connection) throws SQLException;

    /** Returns a condition that holds only if another transaction has written the row, and has committed since the snapshot. */
    String isCommittedAfter(String snapshot);
}
