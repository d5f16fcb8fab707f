package dev.concordat.participant.internal.jdbc.token;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.table.FeatureTables;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ExemptWrites;
import dev.concordat.participant.lock.FencingTokens;
import dev.concordat.participant.lock.StaleTokenException;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.internal.Sha256;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.HexFormat;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks fencing tokens against the table {@code concordat_lock_token}, in SQL that every supported database accepts. Thread-safe. */
public final class JdbcFencingTokens implements FencingTokens {

    private static final String TABLE = "concordat_lock_token";
    private static final String SCRIPT = "db/locks/V1__concordat_lock_token.sql";

    private final JdbcTemplate jdbc;

    /** Creates the check, and the table if it is missing and {@code mayCreate}. */
    public JdbcFencingTokens(DataSource dataSource, boolean mayCreate) {
        this.jdbc = new JdbcTemplate(dataSource);
        String remedy = "Add classpath:db/locks-flyway to Flyway's locations, or run " + SCRIPT
                + " of concordat-db-migrations.";
        try (BranchScope.Binding exemption = ExemptWrites.begin();
                Connection connection = BorrowedConnection.autoCommitting(dataSource)) {
            new FeatureTables(connection, null).require(TABLE, SCRIPT, "Fencing tokens", remedy, mayCreate);
        } catch (SQLException e) {
            throw new CannotGetJdbcConnectionException("Could not look up the table " + TABLE, e);
        }
    }

    @Override
    public void check(String name, long token) {
        String key = HexFormat.of().formatHex(Sha256.of(new LockName(name).value()));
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
}
