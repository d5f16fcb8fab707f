package dev.concordat.participant.internal.jdbc.lockwait;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the lock waits of a database server's sessions, on connections other than theirs. */
public interface LockViews {

    /**
     * A session that waits for a lock.
     *
     * @param waited duration of the wait; zero if it has only just begun, or is unknown
     * @param tables the affected tables, if they can be determined
     * @param holder gid of a prepared transaction at the head of the wait chain
     */
    record Wait(
            long backend,
            Duration waited,
            @Nullable String tables,
            @Nullable String holder) {

        String lockDescription() {
            return tables == null ? "a lock" : "a lock on " + tables;
        }
    }

    /**
     * The current waits.
     *
     * @param blockingSessions for each waiting session, those at the head of its wait chain, which do not wait themselves
     */
    record Observation(List<Wait> waits, Map<Long, List<Long>> blockingSessions) {
        public static final Observation NONE = new Observation(List.of(), Map.of());
    }

    /**
     * Returns the waits of these branches as they were at some moment of this call, or empty if the server shows only older
     * ones. Only the watchdog's thread calls it.
     *
     * @param forReport false if the result only serves to enforce lock timeouts
     */
    Optional<Observation> observe(List<StatementWait> branches, boolean forReport);

    /** Cancels the current statement of a session. Any thread may call it. */
    void cancel(long backend);
}
