package dev.concordat.participant.internal.jdbc.dialect;

import java.time.Duration;

/**
 * The purposes for which the starter waits for a database, with all their limits. A healthy server may be slow, so it ends a
 * wait itself where it can, and the starter closes a connection only on the evidence that {@link Cut} names.
 */
public enum Wait {
    /** A statement that neither commits nor waits long for a lock: a status query, or reading or resetting a session. */
    STATUS(Cut.TIMEOUT, 0, 5),

    /** Opening the snapshot of a consistent read, or creating a restore point. The reader waits, and fails after a timeout. */
    SNAPSHOT(Cut.TIMEOUT, 0, 5),

    /** Opening a connection of the starter's own pools. */
    LOGIN(Cut.TIMEOUT, 0, 30),

    /** Any statement on the connections of phase two. The server's limit applies to each wait for a lock. */
    PHASE_TWO(Cut.SESSION_OR_HOST_LOST, 3, 5),

    /** The check that the synchronous standbys have all that is visible. */
    REPLICATION_BARRIER(Cut.SESSION_OR_HOST_LOST, 2, 5),

    /** Storing or finishing the record of a TCC call, a message or a saga's idempotency key. */
    RECORD(Cut.SESSION_OR_HOST_LOST, 3, 5),

    /** Purging, scanning or creating one of the starter's tables. */
    MAINTENANCE(Cut.SESSION_OR_HOST_LOST, 15, 20),

    /** Rolling back an open branch, which takes about as long as its work did. */
    ROLLBACK(Cut.SESSION_OR_HOST_LOST, 0, 5),

    /** A vote, or storing the result of an idempotency key. It cannot be repeated, so it outlasts a host that only pauses. */
    VOTE(Cut.SESSION_LOST_OR_DEADLINE, 0, 5),

    /** The application's statements in a TCC handler, which run on a thread of phase two. */
    HANDLER(Cut.SERVER_REPLACED, 0, 0);

    /** After this time, a wait is reported as a problem, and the server is queried about its session. */
    public static final Duration NOTABLE = Duration.ofSeconds(2);

    /** A host counts as lost if a new connection gets no response for this long, and a session if it is idle for this long. */
    public static final Duration SILENCE = Duration.ofSeconds(5);

    /** The deadline of a statement that can be repeated. It does not apply to a commit or rollback that the server shows. */
    public static final Duration LONGEST = Duration.ofMinutes(1);

    /** How long {@link LockWaits} repeats a write that the server has ended because of a lock. */
    static final Duration REPETITIONS = Duration.ofSeconds(30);

    /** When the starter closes the connection. Each watched wait also ends when another server has become the primary. */
    public enum Cut {
        /** At the network timeout. A server that is running would have responded by then. */
        TIMEOUT,
        SESSION_OR_HOST_LOST,
        SESSION_LOST_OR_DEADLINE,
        SERVER_REPLACED
    }

    private final Cut cut;
    private final int serverSeconds;
    private final int networkSeconds;

    Wait(Cut cut, int serverSeconds, int networkSeconds) {
        this.cut = cut;
        this.serverSeconds = serverSeconds;
        this.networkSeconds = networkSeconds;
    }

    public Cut cut() {
        return cut;
    }

    /** Returns after how many seconds the server ends the wait; zero if the purpose has no such limit of its own. */
    public int serverSeconds() {
        return serverSeconds;
    }

    /** Returns the network timeout; zero for none. It replaces the watch on a standby, and where a wrapper hides the driver. */
    public Duration networkTimeout() {
        return Duration.ofSeconds(networkSeconds);
    }
}
