package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.conversation.SessionState;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Saves the query for a session's profile at each later statement of a conversation. No wrapper can route or change the
 * connections of a direct pool unobserved, so those with the same state have the same profile. Thread-safe.
 */
final class PoolProfiles {

    private static final int MAX_CACHED = 1_000;
    private static final Duration RETENTION = Duration.ofMinutes(1);

    private final ExpiringCache<Key, SessionProfile> profiles =
            new ExpiringCache<>(MAX_CACHED, RETENTION, System::nanoTime);

    private record Key(TransactionId transaction, SessionState session) {}

    SessionProfile get(TransactionId transaction, SessionState session, BorrowedConnection.Work<SessionProfile> query)
            throws SQLException {
        Key key = new Key(transaction, session);
        SessionProfile profile = profiles.get(key).orElse(null);
        if (profile == null) {
            profile = query.run();
            profiles.put(key, profile);
        }
        return profile;
    }
}
