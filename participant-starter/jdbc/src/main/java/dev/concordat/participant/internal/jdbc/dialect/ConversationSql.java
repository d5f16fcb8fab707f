package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The statements of a transaction that is held open between calls. Each returned text is one round trip. */
public interface ConversationSql {

    /** The maximum length of an instance's mark, which consists of letters, digits and {@code ._-?}. */
    int MARK_LENGTH = 31;

    /**
     * Returns the SQL that sets the savepoint at which a unit of work begins.
     *
     * @param replaces whether one of that name exists, which like all later ones is no longer needed
     * @param readOnlySavepoint the savepoint at which the enclosing read-only work began, if any
     * @param readOnly whether the server should reject this work's writes, where it can for a part of a transaction
     */
    String savepoint(String name, boolean replaces, @Nullable String readOnlySavepoint, boolean readOnly);

    /** Returns the SQL that ends the read-only mode of the work that began at this savepoint; empty if none is needed. */
    Optional<String> endReadOnly(String readOnlySavepoint);

    /** Cancels the statement that another thread is running in the transaction. */
    void cancel(Connection connection) throws SQLException;

    /**
     * Returns how long the server lets a held transaction be idle. Its holder ends it first, unless that is frozen or lost. The
     * limit starts anew with each statement, so it ends the transaction within twice its timeout. PostgreSQL accepts 24 days.
     */
    static Duration idleTimeout(Duration timeLeft) {
        return Duration.ofSeconds(
                Math.min(timeLeft.toSeconds() + 2, Duration.ofDays(24).toSeconds()));
    }
}
