package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.TransactionId;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * Builds the SQL statements for the fence table. Values are inlined as literals where a statement shares a batch with
 * one that takes no parameters; they can contain neither quotes nor backslashes. The table is always schema-qualified,
 * because the application controls the search path and may change it between transactions.
 *
 * @param name the table's qualified name, quoted for its product
 */
public record FenceTable(String name) {

    /** Name of the table, without its schema. */
    public static final String NAME = "concordat_fence";

    /** The beginning of each dialect's finding that the table does not exist. */
    public static final String MISSING = "the table " + NAME + " is missing";

    /** The Flyway location that applications configure; see {@link Dialect#flywayLocation}. */
    public static final String FLYWAY_LOCATION = "classpath:db/participant-flyway";

    /** Explains that a running service lacks the table. It is not created again, because its rows were evidence. */
    public static String explainAbsence(String scripts) {
        return "the table " + NAME + " does not exist. If it was dropped, as by Flyway's clean, restart this service."
                + " If you create the starter's tables yourself, first run the script in " + scripts + " of its jar";
    }

    /** Returns the insert of the work row, which violates the key if a tombstone or another work row exists. */
    public String insertWork(Gid.Owner owner, BranchKey key) {
        return insert(owner, key, "work");
    }

    /** Like {@link #insertWork(Gid.Owner, BranchKey)}, with an SQL expression for the row's time. */
    public String insertWork(Gid.Owner owner, BranchKey key, String createdAt) {
        return "insert into " + name()
                + " (transaction_id, branch, participant, kind, coordinator, created_at) values ("
                + values(owner, key, "work") + ", " + createdAt + ")";
    }

    /** Like {@link #insertWork(Gid.Owner, BranchKey)}, with parameters for {@link #bind}. */
    public String parameterizedInsertWork() {
        return "insert into " + name()
                + " (transaction_id, branch, participant, kind, coordinator) values (?, ?, ?, 'work', ?)";
    }

    /** Sets the parameters of {@link #parameterizedInsertWork}. */
    public static void bind(PreparedStatement insert, Gid.Owner owner, BranchKey key) throws SQLException {
        insert.setString(1, key.transaction().value());
        insert.setString(2, key.branch().value());
        insert.setString(3, owner.participant().value());
        insert.setString(4, owner.clusterOf(key));
    }

    /** Returns the insert of a tombstone, which violates the key if a row exists. */
    public String insertTombstone(Gid.Owner owner, BranchKey key) {
        return insert(owner, key, "tombstone");
    }

    private String insert(Gid.Owner owner, BranchKey key, String kind) {
        return "insert into " + name() + " (transaction_id, branch, participant, kind, coordinator) values ("
                + values(owner, key, kind) + ")";
    }

    private static String values(Gid.Owner owner, BranchKey key, String kind) {
        return "'" + key.transaction() + "', '" + key.branch() + "', '" + owner.participant() + "', '" + kind + "', '"
                + owner.clusterOf(key) + "'";
    }

    /** Returns a query for the kind of a branch's row, with one column and at most one row. */
    public String selectKind(Gid.Owner owner, BranchKey key) {
        return "select kind from " + name() + " where transaction_id = '" + key.transaction() + "' and branch = '"
                + key.branch() + "' and participant = '" + owner.participant() + "'";
    }

    /** Returns a query for this participant's rows of all branches of these transactions, which must not be empty. */
    public String selectByTransactions(Gid.Owner owner, Collection<TransactionId> transactions) {
        return transactions.stream()
                .map(TransactionId::value)
                .collect(Collectors.joining(
                        "', '",
                        "select transaction_id, branch, kind from " + name() + " where participant = '"
                                + owner.participant() + "' and transaction_id in ('",
                        "')"));
    }
}
