package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore.BusySession;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a lost session from a slow one in one database, by querying the server that is the primary now. A vote may take
 * long, as with a deferred constraint or a standby that is down, so a timeout alone would fail too many or too late.
 *
 * <p>A session whose client has timed out keeps waiting for the standby. Further attempts would use up the server's
 * connections, so after a timeout they pause until the standby responds. Thread-safe.
 */
public final class SessionWatch {

    public static final String REPLACED = "its database server has restarted or failed over";

    /** A wait of this length is reported as a problem of the database. */
    public static final Duration NOTABLE_WAIT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(SessionWatch.class);
    private static final String STALLED =
            "the database completes no commits, probably because its synchronous standby does not respond or a backup holds a lock";

    private final Supplier<BranchStore> store;
    private final PrimaryTracker primary;
    private final Set<WatchedSession> sessions = ConcurrentHashMap.newKeySet();

    /** The sessions that vote, with their ids in the server. */
    private final Map<WatchedSession, Long> votes = new ConcurrentHashMap<>();

    private volatile boolean orderTimedOut;
    private volatile boolean voteTimedOut;
    private volatile boolean stalled;

    SessionWatch(Supplier<BranchStore> store, PrimaryTracker primary) {
        this.store = store;
        this.primary = primary;
    }

    /** Watches a session that may be idle for long. It counts as lost only when another server has become the primary. */
    public WatchedSession watch(DatabaseIdentity database, DriverView driver) {
        WatchedSession session = new WatchedSession(database, driver, sessions::remove);
        sessions.add(session);
        return session;
    }

    /** Watches a session that is about to execute a statement. It also counts as lost if the server does not execute that. */
    public WatchedSession watchVote(DatabaseIdentity database, DriverView driver, long sessionId) {
        WatchedSession session = new WatchedSession(database, driver, votes::remove);
        votes.put(session, sessionId);
        return session;
    }

    /** Records that a statement of phase two has lost its connection. */
    public void onOrderTimeout() {
        orderTimedOut = true;
    }

    void onVoteTimeout() {
        voteTimedOut = true;
    }

    /** Returns why phase two must not write now; empty if it may. */
    public Optional<String> orderRefusal() {
        return stalled && orderTimedOut ? Optional.of(STALLED) : Optional.empty();
    }

    /** Returns why no branch must be prepared now; empty if one may. */
    public Optional<String> voteRefusal() {
        return stalled && voteTimedOut ? Optional.of(STALLED) : Optional.empty();
    }

    /** Describes why votes or orders do not complete; empty if nothing is known. */
    public Optional<String> problem() {
        if (stalled) {
            return Optional.of(STALLED);
        }
        return votesOlderThan(NOTABLE_WAIT).isEmpty()
                ? Optional.empty()
                : Optional.of("the database has not responded to a vote for " + NOTABLE_WAIT.toSeconds() + " s");
    }

    private List<Map.Entry<WatchedSession, Long>> votesOlderThan(Duration age) {
        return votes.entrySet().stream()
                .filter(vote -> vote.getKey().age().compareTo(age) >= 0)
                .toList();
    }

    /** Whether {@link #check} would query the server. */
    public boolean needsCheck() {
        return orderTimedOut
                || voteTimedOut
                || stalled
                || !votesOlderThan(NetworkTimeouts.SHORT).isEmpty();
    }

    /** Ends the waits for lost sessions, after {@code current} has responded as the primary. Queries it only if a wait is long. */
    public void check(DatabaseIdentity current) {
        for (Set<WatchedSession> watched : List.of(sessions, votes.keySet())) {
            watched.stream()
                    .filter(session -> session.database().isReplacedBy(current))
                    .forEach(session -> session.markLost(REPLACED));
        }
        if (!needsCheck()) {
            return;
        }
        List<Map.Entry<WatchedSession, Long>> overdue = votesOlderThan(NetworkTimeouts.SHORT);
        long epoch = primary.epoch();
        List<BusySession> busy = store.get().busySessions(NetworkTimeouts.SHORT);
        if (primary.isSamePrimarySince(epoch) && current.equals(primary.database())) {
            overdue.stream()
                    .filter(vote -> vote.getKey().database().started() == current.started())
                    .filter(vote -> busy.stream().noneMatch(session -> session.id() == vote.getValue()))
                    .forEach(vote -> vote.getKey().markLost("the connection to it is interrupted"));
            setStalled(busy.stream().anyMatch(BusySession::awaitsStandby));
        }
    }

    private void setStalled(boolean now) {
        if (now && !stalled) {
            LOG.warn("Branches cannot be prepared or finished, problem={}", STALLED);
        } else if (stalled && !now) {
            LOG.info("The database completes commits again");
        }
        stalled = now;
        if (!now) {
            orderTimedOut = false;
            voteTimedOut = false;
        }
    }
}
