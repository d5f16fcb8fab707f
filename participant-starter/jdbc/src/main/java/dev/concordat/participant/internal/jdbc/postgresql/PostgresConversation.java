package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.springframework.jdbc.core.JdbcOperations;

/** Conversations in PostgreSQL. A held session shows its transaction and instance in its {@code application_name}. */
final class PostgresConversation implements ConversationSql {

    private static String prefix(TransactionId transaction) {
        return "held " + transaction.value() + " ";
    }

    static List<String> holders(JdbcOperations jdbc, TransactionId transaction) {
        String prefix = prefix(transaction);
        return jdbc
                .queryForList(
                        "select application_name from pg_catalog.pg_stat_activity"
                                + " where datname = current_database() and application_name like ?",
                        String.class,
                        prefix + "%")
                .stream()
                .map(name -> String.valueOf(name).substring(prefix.length()))
                .toList();
    }

    static String sessionName(TransactionId transaction, String mark) {
        return prefix(transaction) + mark;
    }

    @Override
    public String savepoint(String name, boolean replaces, @Nullable String readOnlySavepoint, boolean readOnly) {
        return (replaces ? "release savepoint " + name + "; " : "")
                + (readOnlySavepoint == null ? "" : writable(readOnlySavepoint)) + "savepoint " + name
                + (readOnly ? "; set transaction read only" : "");
    }

    @Override
    public Optional<String> endReadOnly(String readOnlySavepoint) {
        return Optional.of(writable(readOnlySavepoint));
    }

    /**
     * Read-only mode lasts as long as the preceding savepoint, which can be recreated because nothing was written since.
     * Work nested in read-only work may write, and afterwards so may the enclosing work.
     */
    private static String writable(String readOnlySavepoint) {
        return "release savepoint " + readOnlySavepoint + "; savepoint " + readOnlySavepoint + "; ";
    }

    @Override
    public void cancel(Connection connection) throws SQLException {
        connection.unwrap(PGConnection.class).cancelQuery();
    }
}
