package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.transaction.guard.Guards;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Explains what MySQL and MariaDB reject in a branch, each with a remedy. */
final class MySqlRefusals {

    private static final String INNODB =
            "Convert it with ALTER TABLE ... ENGINE=InnoDB, or write it outside the global transaction";

    private static final String ROLLED_BACK =
            "the server has rolled it back, after a deadlock, or after a lock timeout with"
                    + " innodb_rollback_on_timeout=ON. Try again in a new global transaction";

    static final String TEMPORARY_TABLE =
            "MySQL allows no temporary table in an XA transaction. Use an ordinary table or a WITH query. For Hibernate's"
                    + " bulk updates and deletes, set spring.jpa.properties.hibernate.query.mutation_strategy to"
                    + " org.hibernate.query.sqm.mutation.internal.inline.InlineMutationStrategy";

    private static final String IGNORED_ROLLBACK =
            "a stored procedure has run ROLLBACK, which has no effect in an XA transaction. Let the procedure use"
                    + " SAVEPOINT and ROLLBACK TO SAVEPOINT instead of START TRANSACTION, COMMIT and ROLLBACK";

    private static final String NO_FENCE = FenceTable.explainAbsence("db/participant-mysql");

    private MySqlRefusals() {}

    static BranchRefusedException ignoredRollback(BranchKey key, String procedures) {
        return Guards.refuse(
                key.transaction(),
                "branch " + key.branch() + " cannot be prepared: " + IGNORED_ROLLBACK + ". Procedures called: "
                        + procedures);
    }

    static BranchRefusedException uncheckedRollback(BranchKey key) {
        return Guards.refuse(
                key.transaction(),
                "branch " + key.branch() + " cannot be prepared: a stored procedure that takes"
                        + " ROW_COUNT() or FOUND_ROWS() may have run ROLLBACK, which has no effect in an XA transaction."
                        + " Try again, because this instance can check that from now on");
    }

    static BranchRefusedException maybeNonTransactional(BranchKey key, List<String> tables, String route) {
        return Guards.refuse(
                key.transaction(),
                "branch " + key.branch()
                        + " cannot be prepared: it may have written one of the non-transactional tables "
                        + tables + " through " + route + ", and such a write stays. MariaDB cannot rule that out once a"
                        + " transaction has created or dropped a temporary table. Convert these tables with ALTER TABLE ... ENGINE=InnoDB");
    }

    static BranchRefusedException nonTransactional(BranchKey key, String table, String engine) {
        return Guards.refuse(
                key.transaction(),
                "the table " + table + " uses the non-transactional engine " + engine
                        + ", so a write to it could not be rolled back. " + INNODB);
    }

    static BranchRefusedException underMigration(BranchKey key, String table, String workingTable) {
        return Guards.refuse(
                key.transaction(),
                "gh-ost or Spirit is migrating the table " + table
                        + ", and would make the writes of aborted branches permanent."
                        + " Cancel the migration, drop its tables, including " + workingTable
                        + ", and use pt-online-schema-change");
    }

    static BranchRefusedException unknownDriver(BranchKey key) {
        return Guards.refuse(
                key.transaction(),
                "the connection does not unwrap to MySQL Connector/J or MariaDB Connector/J 3 or later. Use one of these drivers, and only"
                        + " wrappers that support unwrap");
    }

    /** Translates a failure of XA START. */
    static Exception ofStart(BranchKey key, SQLException e) {
        return refusal(
                key,
                "cannot begin",
                e,
                switch (MySqlErrors.of(e)) {
                    case MySqlErrors.XA_DUPLICATE ->
                        "another execution of this call has the same branch on this database server";
                    case MySqlErrors.NO_TABLE -> NO_FENCE;
                    case MySqlErrors.XA_OUTSIDE, MySqlErrors.IN_TRANSACTION ->
                        "its connection has a local transaction or table locks from before, and XA START must come first. Begin the global"
                                + " transaction before the local one, and with auto-commit off end earlier reads by commit or rollback";
                    default -> null;
                });
    }

    /** Translates a failure of one of the application's statements. */
    static Exception ofStatement(BranchKey key, SQLException e) {
        return refusal(
                key,
                "cannot run this statement",
                e,
                switch (MySqlErrors.of(e)) {
                    case MySqlErrors.XA_WRONG_STATE ->
                        MySqlErrors.hasRolledBack(e)
                                ? ROLLED_BACK
                                : "it would commit the local transaction, as DDL, TRUNCATE, LOCK TABLES and COMMIT in a stored procedure do."
                                        + " Run it outside the global transaction";
                    case MySqlErrors.XA_TIMED_OUT -> ROLLED_BACK;
                    case MySqlErrors.IN_TRANSACTION ->
                        "its XA transaction has begun, so SET TRANSACTION comes too late. Use the attributes isolation and"
                                + " readOnly of @Transactional, or the setters of Connection";
                    case MySqlErrors.MIXED_ENGINES -> "it writes a non-transactional table. " + INNODB;
                    default -> MySqlErrors.rejectsTemporaryTable(e) ? TEMPORARY_TABLE : null;
                });
    }

    /** Translates a failure of the statements that prepare a branch. */
    static Exception ofPrepare(BranchKey key, SQLException e) {
        if (MySqlErrors.of(e) == MySqlErrors.DUPLICATE_KEY) {
            return Refusals.branchAlreadyEnded(key, e);
        }
        return refusal(
                key,
                "cannot be prepared",
                e,
                switch (MySqlErrors.of(e)) {
                    case MySqlErrors.SIGNAL ->
                        "it has written a non-transactional table (MyISAM, Aria, MEMORY), and that write stays although the branch is rolled back. "
                                + INNODB;
                    case MySqlErrors.NO_TABLE -> NO_FENCE;
                    case MySqlErrors.TABLE_DENIED ->
                        "this user may not write to the fence table: GRANT SELECT, INSERT, DELETE ON " + FenceTable.NAME
                                + " to it";
                    case MySqlErrors.READ_ONLY ->
                        "its session was made read-only by SQL. Declare that with @Transactional(readOnly = true) instead";
                    case MySqlErrors.XA_WRONG_STATE,
                            MySqlErrors.XA_DEADLOCK,
                            MySqlErrors.XA_TIMED_OUT,
                            MySqlErrors.XA_ROLLED_BACK -> ROLLED_BACK;
                    default -> null;
                });
    }

    /** Returns the failure unchanged if it is not recognized, and so has no {@code reason}. */
    private static Exception refusal(BranchKey key, String problem, SQLException e, @Nullable String reason) {
        return reason == null
                ? e
                : Guards.refuse(key.transaction(), "branch " + key.branch() + " " + problem + ": " + reason, e);
    }

    /** Has the error number and Connector/J's SQLSTATE, by which Spring and Hibernate recognize a lock timeout. */
    static SQLException lockTimeout(BranchKey key, Optional<BranchKey> sibling, SQLException e) {
        return new SQLException(
                "Branch " + key.branch() + " of transaction " + key.transaction() + " has waited too long for a lock"
                        + " (concordat.participant.lock-timeout, or the session's innodb_lock_wait_timeout): "
                        + e.getMessage()
                        + sibling.map(other -> ". Branch " + other.branch()
                                        + " of the same transaction is prepared in this database and"
                                        + " holds its locks until the outcome. If both use the same rows, do both in one local transaction, or"
                                        + " begin the global transaction with prepare = ON_REQUEST")
                                .orElse(""),
                "40001",
                e.getErrorCode(),
                e);
    }
}
