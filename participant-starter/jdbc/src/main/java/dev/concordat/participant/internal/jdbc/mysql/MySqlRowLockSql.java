package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import java.sql.SQLException;

final class MySqlRowLockSql implements RowLockSql {

    @Override
    public String lockClause() {
        return " for update";
    }

    @Override
    public boolean locksOuterJoins() {
        return true;
    }

    /** MariaDB reports that with {@code innodb_snapshot_isolation}. */
    @Override
    public boolean isChangedSinceSnapshot(SQLException failure) {
        return failure.getErrorCode() == MySqlErrors.RECORD_CHANGED;
    }

    /** InnoDB does not reveal a row's writer. */
    @Override
    public Writer writer() {
        return new Writer.BySnapshot(
                "select exists (select 1 from information_schema.triggers where trigger_schema = database())");
    }
}
