package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The conversation of one branch. Sessions have no name that others can read without privileges, so the holder inserts
 * a fence row of the kind {@code held}, which other instances read uncommitted. The row is deleted before the
 * transaction is prepared.
 */
final class MySqlConversation implements ConversationSql {

    /**
     * One of these begins the {@code branch} column of such a row, and no branch id. Each held branch needs its own row. The
     * first eleven sort before all branch ids: deleting the first row of an index page locks the gap before it until the
     * decision, which would block the vote of another branch of the transaction that inserts its row there.
     */
    private static final String PREFIXES = "!#$%&()*+,/:<=>@[]^{|}~";

    private final MySqlDatabase database;
    private final Gid.Owner owner;
    private final BranchKey key;
    private final long server;
    private final long session;
    private @Nullable String markerBranch;

    MySqlConversation(MySqlDatabase database, Gid.Owner owner, BranchKey key, long server, long session) {
        this.database = database;
        this.owner = owner;
        this.key = key;
        this.server = server;
        this.session = session;
    }

    static List<String> holders(MySqlDatabase database, Gid.Owner owner, TransactionId transaction) {
        return database.queryUncommitted(
                "select branch" + rows(database, owner, transaction) + " and kind = 'held'",
                (row, number) -> row.getString(1).substring(1));
    }

    private static String rows(MySqlDatabase database, Gid.Owner owner, TransactionId transaction) {
        return " from " + database.fence().name() + " where transaction_id = '" + transaction + "' and participant = '"
                + owner.participant() + "'";
    }

    /** Returns the statement that inserts the mark. */
    String mark(String mark, int ordinal) {
        TransactionId transaction = key.transaction();
        if (ordinal >= PREFIXES.length()) {
            throw Guards.refuse(
                    transaction,
                    "a conversation can use at most " + PREFIXES.length()
                            + " schemas of one database. Use prepare = ON_RETURN");
        }
        markerBranch = PREFIXES.charAt(ordinal) + mark;
        return "insert into " + database.fence().name()
                + " (transaction_id, branch, participant, kind, coordinator) values ('" + transaction + "', '"
                + markerBranch
                + "', '" + owner.participant() + "', 'held', '" + owner.clusterOf(key) + "')";
    }

    /** Returns the statement that deletes the mark, if the transaction has one. */
    Optional<String> unmark() {
        return Optional.ofNullable(markerBranch)
                .map(branch -> "delete" + rows(database, owner, key.transaction()) + " and branch = '" + branch + "'");
    }

    /**
     * The server replaces a savepoint of the same name. The access mode cannot change within a transaction, so writes of
     * read-only work are enlisted like any other.
     */
    @Override
    public String savepoint(String name, boolean replaces, @Nullable String readOnlySavepoint, boolean readOnly) {
        return "savepoint " + name;
    }

    @Override
    public Optional<String> endReadOnly(String readOnlySavepoint) {
        return Optional.empty();
    }

    @Override
    public void cancel(Connection connection) throws SQLException {
        try (Connection other = database.dataSource().getConnection()) {
            if (MySqlMetadata.serverOf(other) != server) {
                throw new SQLException(
                        "Phase two reaches another server, where the session's id means another session");
            }
            MySqlDatabase.execute(other, "kill query " + session);
        }
    }
}
