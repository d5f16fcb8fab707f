package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.SessionDefaults;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/** Determines whether the server detects conflicts with a session's reads. It caches each session's defaults. Thread-safe. */
final class ReadConflicts {

    private final Dialects dialects;

    /** An entry's level is zero if the application's own choice has hidden it. */
    private final Map<Connection, SessionDefaults> cache = Collections.synchronizedMap(new WeakHashMap<>());

    ReadConflicts(Dialects dialects) {
        this.dialects = dialects;
    }

    /** {@code requested} is the level that the application has set, or zero. A session that can only read has no conflicts. */
    boolean areDetected(SessionGuard guard, int requested) throws SQLException {
        SessionDefaults defaults = defaults(guard, requested);
        return !defaults.readOnly() && (requested == 0 ? defaults.isolation() : requested) >= defaults.conflictLevel();
    }

    SessionDefaults defaults(SessionGuard guard, int requested) throws SQLException {
        Connection physical = dialects.of(guard.connection()).physical(guard.connection());
        SessionDefaults defaults = cache.get(physical);
        if (defaults == null || (requested == 0 && defaults.isolation() == 0)) {
            SessionDefaults found = guard.driver().defaults(guard.connection());
            defaults = new SessionDefaults(
                    requested == 0 ? found.isolation() : 0,
                    found.conflictLevel(),
                    found.readOnly() && !guard.isEnabled());
            if (physical != null) {
                cache.put(physical, defaults);
            }
        }
        return defaults;
    }
}
