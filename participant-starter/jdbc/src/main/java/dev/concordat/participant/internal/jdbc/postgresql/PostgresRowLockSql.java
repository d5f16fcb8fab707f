package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import java.sql.SQLException;

final class PostgresRowLockSql implements RowLockSql {

    /** A row has the low 32 bits of its writer's id, which follows this transaction's id if the write was under a savepoint. */
    private static final String DISTANCE = "((t0.xmin::text::bigint - txid_current()) & 4294967295)";

    /** This mode admits inserts that reference the row. */
    @Override
    public String lockClause() {
        return " for no key update";
    }

    @Override
    public boolean locksOuterJoins() {
        return false;
    }

    /** Its serialization failure is already a conflict for the application. */
    @Override
    public boolean isChangedSinceSnapshot(SQLException failure) {
        return false;
    }

    /** No other transaction's uncommitted version is visible. */
    @Override
    public Writer writer() {
        return new Writer.InRow("case when " + DISTANCE + " < 2147483648 then txid_status(txid_current() + " + DISTANCE
                + ") = 'in progress' else false end");
    }
}
