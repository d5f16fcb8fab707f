package dev.concordat.participant.internal.jdbc.token;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.lock.FencingTokens;
import dev.concordat.participant.lock.StaleTokenException;
import dev.concordat.protocol.LockName;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks fencing tokens against the table {@code concordat_lock_token}, in SQL that every supported database accepts. Thread-safe. */
public final class JdbcFencingTokens implements FencingTokens {

    private static final String SCRIPT = "db/locks/V1__concordat_lock_token.sql";

    private final JdbcTemplate jdbc;

    /** Creates the check, and the table if it is missing. Call it outside of transactions. */
    public JdbcFencingTokens(DataSource dataSource) {
        this.jdbc = new JdbcTemplate(dataSource);
        if (hasTable(dataSource)) {
            return;
        }
        try {
            new ResourceDatabasePopulator(
                            new ClassPathResource(SCRIPT, getClass().getClassLoader()))
                    .execute(dataSource);
        } catch (DataAccessException e) {
            // Another instance may have created it at the same time.
            if (!hasTable(dataSource)) {
                throw new IllegalStateException(
                        "Could not create the table concordat_lock_token. Run the script " + SCRIPT
                                + " of concordat-db-migrations with your migrations",
                        e);
            }
        }
    }

    private static boolean hasTable(DataSource dataSource) {
        try (Connection connection = BorrowedConnection.autoCommitting(dataSource);
                Statement statement = connection.createStatement()) {
            return statement.execute("select token from concordat_lock_token where 1 = 0");
        } catch (SQLException missing) {
            return false;
        }
    }

    @Override
    public void check(String name, long token) {
        String key = hash(new LockName(name));
        jdbc.execute((ConnectionCallback<Boolean>) connection -> {
            if (connection.getAutoCommit() || !TransactionSynchronizationManager.isActualTransactionActive()) {
                throw new IllegalTransactionStateException(
                        "The token of the lock " + name
                                + " must be checked in the local transaction that writes: call this in a @Transactional method on this DataSource");
            }
            return raise(key, token) || insert(connection, key, name, token) || raiseOrReject(key, name, token);
        });
    }

    /** Locks the row until the transaction ends. */
    private boolean raise(String key, long token) {
        return jdbc.update(
                        "update concordat_lock_token set token = ? where name_hash = ? and token <= ?",
                        token,
                        key,
                        token)
                == 1;
    }

    private boolean insert(Connection connection, String key, String name, long token) throws SQLException {
        Savepoint before = connection.setSavepoint();
        try {
            return jdbc.update(
                            "insert into concordat_lock_token (name_hash, name, token) values (?, ?, ?)",
                            key,
                            name,
                            token)
                    == 1;
        } catch (DuplicateKeyException exists) {
            connection.rollback(before);
            return false;
        }
    }

    private boolean raiseOrReject(String key, String name, long token) {
        long highest = Objects.requireNonNull(jdbc.queryForObject(
                "select token from concordat_lock_token where name_hash = ? for update", Long.class, key));
        if (highest > token) {
            throw new StaleTokenException(name, token, highest);
        }
        return raise(key, token);
    }

    private static String hash(LockName name) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(name.value().getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }
}
