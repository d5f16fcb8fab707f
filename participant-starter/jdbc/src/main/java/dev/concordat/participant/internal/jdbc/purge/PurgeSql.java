package dev.concordat.participant.internal.jdbc.purge;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/** The SQL of purges that differs between databases. */
public interface PurgeSql {

    /** Returns the expression for the age of a time by the database's clock, in milliseconds. */
    String ageMillis(String time);

    /** Returns the expression for the milliseconds since the epoch. */
    String nowMillis();

    /** Returns the expression for a column's time as text that sorts in the same order. */
    String timeAsText(String column);

    /** Returns the placeholder for a value of {@link #timeAsText}. */
    default String timeParameter() {
        return "?";
    }

    /** Returns the placeholder for a transaction id, with the type that lets the primary key be used. */
    default String idParameter() {
        return "?";
    }

    /** Returns the start of a delete whose condition lists whole primary keys. It must not wait for other rows. */
    String deleteByKey(String table);

    /** Returns the condition that selects these rows, which are sorted by transaction, and adds its parameters to {@code values}. */
    String matchBranches(List<BranchRows.Branch> keys, String participant, List<Object> values);

    /** Keeps the current transaction from reading a whole table for one batch. */
    default void forceIndexScans(JdbcTemplate jdbc) {}
}
