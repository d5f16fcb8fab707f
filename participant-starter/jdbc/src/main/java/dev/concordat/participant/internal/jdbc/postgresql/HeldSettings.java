package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.springframework.boot.convert.DurationStyle;

/**
 * Marks the session of a held transaction and limits its idle time, in one round trip. Both end with the transaction, also at its
 * PREPARE. Thread-safe.
 *
 * <p>A stricter limit of the session must stay. Only a query could compare the two on the server, and it would take the
 * transaction's snapshot. So the batch assumes the limit that the previous session had and reads the real one, and a second
 * round trip corrects a wrong assumption.
 */
final class HeldSettings {

    static final String IDLE_TIMEOUT = "idle_in_transaction_session_timeout";

    private static final long UNLIMITED = Long.MAX_VALUE;

    private volatile long assumedMillis = UNLIMITED;
    private volatile boolean avoidsSnapshots;

    /** The settings of one transaction. */
    final class Batch {
        private final String name;
        private final long wantedMillis;
        private final long sentMillis;

        private Batch(String name, long wantedMillis) {
            this.name = name;
            this.wantedMillis = wantedMillis;
            this.sentMillis = Math.min(wantedMillis, assumedMillis);
        }

        String name() {
            return name;
        }

        long wantedMillis() {
            return wantedMillis;
        }

        String sql() {
            return "set local application_name = '" + name + "'; " + limitSql(sentMillis);
        }

        /** {@code original} is the value that {@link #IDLE_TIMEOUT} had before {@link #sql}. */
        void correct(Statement statement, String original) throws SQLException {
            long own = original.equals("0")
                    ? UNLIMITED
                    : DurationStyle.SIMPLE.parse(original.replace("min", "m")).toMillis();
            assumedMillis = own;
            long limit = Math.min(wantedMillis, own);
            if (limit != sentMillis) {
                statement.execute(limitSql(limit));
            }
        }
    }

    Batch batch(TransactionId transaction, String mark, Duration timeLeft) {
        return new Batch(
                PostgresConversation.sessionName(transaction, mark),
                ConversationSql.idleTimeout(timeLeft).toMillis());
    }

    /** See {@link HeldStart}. */
    boolean avoidsSnapshots() {
        return avoidsSnapshots;
    }

    void avoidSnapshots() {
        avoidsSnapshots = true;
    }

    private static String limitSql(long millis) {
        return "set local " + IDLE_TIMEOUT + " = " + millis;
    }
}
