package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.purge.PurgeSql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The outbox table of one database, as one participant sees it.
 *
 * @param name the table's name, qualified by its schema
 * @param owner the participant, because several services may share a table
 */
record OutboxTable(OutboxDialect dialect, String name, String owner) {

    static final String NAME = "concordat_outbox";

    /** Finds the table, and creates it if it is missing and {@code create} is set. */
    static OutboxTable locate(Connection connection, String owner, boolean create) throws SQLException {
        OutboxDialect dialect = OutboxDialect.of(connection);
        JdbcTemplate jdbc = jdbc(connection);
        List<String> schemas = jdbc.query(dialect.findSchema, (row, number) -> row.getString(1), NAME);
        DataAccessException failure = null;
        // Checked first, because even a statement that creates nothing would wait for the locks of prepared branches.
        if (schemas.isEmpty() && create) {
            try {
                jdbc.execute(script(dialect));
            } catch (DataAccessException e) {
                // Another instance may have created the table at the same time.
                failure = e;
            }
            schemas = jdbc.query(dialect.findSchema, (row, number) -> row.getString(1), NAME);
        }
        if (schemas.isEmpty()) {
            throw new IllegalStateException(
                    "The table " + NAME + " does not exist. Create it with classpath:" + dialect.script
                            + ", or set concordat.participant.initialize-schema=always and let this role create tables.",
                    failure);
        }
        return new OutboxTable(dialect, schemas.get(0) + "." + NAME, owner);
    }

    private static String script(OutboxDialect dialect) {
        try {
            return new ClassPathResource(dialect.script, OutboxTable.class.getClassLoader())
                    .getContentAsString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
        jdbc(connection)
                .batchUpdate(
                        "insert into " + table
                                + " (participant, channel, message_id, destination, message_key, lane, held_by, held_millis, size, metadata, payload)"
                                + " values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                        messages,
                        messages.size(),
                        (insert, message) -> {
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
                        });
    }

    /** Deletes rows in one statement. */
    void delete(JdbcTemplate jdbc, List<Long> ids) {
        // Literals, so that no plan from a smaller table is reused.
        String list = ids.stream().map(String::valueOf).collect(Collectors.joining(","));
        if (dialect == OutboxDialect.POSTGRESQL) {
            jdbc.update("delete from " + name + " where id = any ('{" + list + "}'::bigint[])");
        } else if (!ids.isEmpty()) {
            jdbc.update(PurgeSql.MYSQL.deleteByKey(name) + " where id in (" + list + ")");
        }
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
