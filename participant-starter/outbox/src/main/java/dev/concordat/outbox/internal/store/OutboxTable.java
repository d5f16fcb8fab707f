package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.jdbc.table.FeatureTables;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;

/**
 * The outbox table of one database, as one participant sees it.
 *
 * @param name the table's name, qualified by its schema
 * @param owner the participant, because several services may share a table
 */
record OutboxTable(TableSql dialect, String name, String owner) {

    static final String NAME = "concordat_outbox";

    /** Finds the table, and creates it if it is missing and {@code create} is set. */
    static OutboxTable locate(Connection connection, String owner, boolean create) throws SQLException {
        TableSql dialect = new Dialects().of(connection).tables();
        String name = new FeatureTables(connection, dialect).require("outbox", "Messages", create);
        return new OutboxTable(dialect, name, owner);
    }

    /** Returns the expression for the age of the oldest row in a group. */
    String oldestSeconds() {
        return "(" + dialect.ageMillis("min(created_at)") + ") / 1000.0";
    }

    /** Returns a template that stays on the given connection and out of Spring's transaction management. */
    static JdbcTemplate jdbc(Connection connection) {
        return new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    }

    /** Inserts messages, which are held if a branch is given. */
    static void insert(
            Connection connection,
            String table,
            String owner,
            List<Message> messages,
            @Nullable BranchKey heldBy,
            Duration timeout) {
        String sql = "insert into " + table
                + " (participant, channel, message_id, destination, message_key, lane, held_by, held_millis, size, metadata, payload)"
                + " values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
        // Under SUPPORTS, a JdbcTemplate would register one synchronization with the thread for each call.
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            for (Message message : messages) {
                insert.setString(1, owner);
                insert.setString(2, message.channel());
                insert.setString(3, message.id());
                insert.setString(4, fit(message.destination(), 255));
                insert.setString(5, message.key() == null ? null : fit(message.key(), 255));
                insert.setLong(6, message.lane());
                insert.setString(7, heldBy == null ? null : heldBy.toString());
                insert.setLong(8, timeout.toMillis());
                insert.setInt(9, message.size());
                insert.setString(10, message.metadata());
                insert.setBytes(11, message.payload());
                insert.addBatch();
            }
            insert.executeBatch();
        } catch (SQLException e) {
            String task = "Storing a message";
            throw Objects.requireNonNullElseGet(
                    new SQLExceptionSubclassTranslator().translate(task, sql, e),
                    () -> new UncategorizedSQLException(task, sql, e));
        }
    }

    /** Deletes rows in one statement. */
    void delete(JdbcTemplate jdbc, List<Long> ids) {
        if (!ids.isEmpty()) {
            jdbc.update(dialect.deleteByKey(name) + whereIdIn(ids));
        }
    }

    /** Releases held rows to the relay in one statement. */
    void release(JdbcTemplate jdbc, List<Long> ids) {
        if (!ids.isEmpty()) {
            jdbc.update(dialect.updateByKey(name) + " set held_by = null" + whereIdIn(ids));
        }
    }

    /** Uses literals, so that no plan from a smaller table is reused. */
    String whereIdIn(List<Long> ids) {
        return " where " + dialect.idIn(ids.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    /** Makes a text fit a column: PostgreSQL rejects the character zero. */
    static String fit(String text, int length) {
        return text.codePoints()
                .limit(length)
                .map(point -> Character.isISOControl(point) ? ' ' : point)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
