package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.jdbc.purge.PurgeSql;
import java.sql.SQLException;

/** The SQL for the tables of TCC, idempotency keys and the outbox that differs between databases. Clauses begin with a space. */
public interface TableSql extends PurgeSql {

    /** Returns the name of this product's folder under {@code db/<feature>}. */
    String scriptFolder();

    /** Returns the query for the qualified name of the table that its parameter names. */
    String findTable();

    /** Returns the expression for the current time, as the tables store it. */
    String now();

    /** Returns the expression for a time relative to {@link #now}. {@code millis} is a single operand, and may be negative. */
    String nowPlusMillis(String millis);

    /** Returns the condition that a row is older than the operand {@code millis}. */
    default String olderThan(String millis) {
        return "created_at < " + nowPlusMillis("-" + millis);
    }

    /** Returns the end of an insert that does nothing if the row exists. The update count is then undefined. */
    String ifAbsentClause(String keyColumn);

    /** Makes an insert keep an existing row and return a count of 0, without the privilege to update. */
    String ignoringDuplicate(String insert);

    /** Returns the end of an insert from a select that need not be durable. For a duplicate, it may fail or return a count of 0. */
    default String claimClause() {
        return "";
    }

    /** Returns the end of a where clause that makes the commit durable; empty if a session cannot switch durability off. */
    default String durableClause() {
        return "";
    }

    /** Returns the start of an update whose condition lists whole primary keys. It must not wait for other rows. */
    String updateByKey(String table);

    /** Returns the condition that {@code id} is among these comma-separated numbers. */
    String idIn(String ids);

    /** Returns a statement, with its separator, to send before a query of the outbox's queue; empty if none is needed. */
    default String queueSettings() {
        return "";
    }

    /** Returns the query that tries to take a session's lock in this database. Its parameter is a number, its result a boolean. */
    String tryLock();

    /** Returns the query that undoes {@link #tryLock}. */
    String unlock();

    /** Whether a statement has given up waiting for a lock. */
    boolean isLockTimeout(SQLException e);
}
