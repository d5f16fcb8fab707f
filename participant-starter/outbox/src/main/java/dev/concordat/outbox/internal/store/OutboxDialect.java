package dev.concordat.outbox.internal.store;

import java.sql.Connection;
import java.sql.SQLException;
import org.springframework.jdbc.core.JdbcTemplate;

/** The SQL of the outbox that differs between databases. */
enum OutboxDialect {
    POSTGRESQL(
            "db/outbox/postgresql/R__concordat_outbox.sql",
            "select quote_ident(n.nspname) from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace"
                    + " where c.oid = to_regclass(?)",
            "now()",
            "now() + ? * interval '1 millisecond'",
            "extract(epoch from now() - min(created_at))",
            "select pg_try_advisory_lock(?)",
            "select pg_advisory_unlock(?)"),

    /** Named locks belong to the server, so their names include the database. */
    MYSQL(
            "db/outbox/mysql/R__concordat_outbox.sql",
            "select concat('`', replace(table_schema, '`', '``'), '`') from information_schema.tables"
                    + " where table_schema = database() and table_name = ?",
            "utc_timestamp(6)",
            "utc_timestamp(6) + interval ? * 1000 microsecond",
            "timestampdiff(microsecond, min(created_at), utc_timestamp(6)) / 1000000",
            "select get_lock(concat('concordat:', crc32(database()), ':', ?), 0)",
            "select release_lock(concat('concordat:', crc32(database()), ':', ?))");

    final String script;
    final String findSchema;
    final String now;
    final String nowPlusMillis;
    final String oldestSeconds;
    final String tryLock;
    final String unlock;

    OutboxDialect(
            String script,
            String findSchema,
            String now,
            String nowPlusMillis,
            String oldestSeconds,
            String tryLock,
            String unlock) {
        this.script = script;
        this.findSchema = findSchema;
        this.now = now;
        this.nowPlusMillis = nowPlusMillis;
        this.oldestSeconds = oldestSeconds;
        this.tryLock = tryLock;
        this.unlock = unlock;
    }

    /** Makes an insert keep an existing row, without the privilege to update. */
    String ifAbsent(String insert) {
        return this == POSTGRESQL ? insert + " on conflict do nothing" : insert.replaceFirst("insert", "insert ignore");
    }

    /** Makes the current transaction's commit wait for the disk. InnoDB has only a global setting, which the starter checks. */
    void requireDurableCommit(JdbcTemplate jdbc) {
        if (this == POSTGRESQL) {
            jdbc.execute(
                    "select set_config('synchronous_commit', 'on', true) where current_setting('synchronous_commit') = 'off'");
        }
    }

    static OutboxDialect of(Connection connection) throws SQLException {
        return "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName()) ? POSTGRESQL : MYSQL;
    }
}
