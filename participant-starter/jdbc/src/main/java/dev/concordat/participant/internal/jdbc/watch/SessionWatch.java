package dev.concordat.participant.internal.jdbc.watch;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.watch.SessionRule.Verdict;
import dev.concordat.participant.internal.support.DaemonThreads;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link SessionRule} to the starter's waits for one database. Its thread runs only while there are waits, and queries
 * the server only while one of them is long. Thread-safe.
 */
public final class SessionWatch {

    public static final String REPLACED = "its database server has restarted or failed over";

    private static final Logger LOG = LoggerFactory.getLogger(SessionWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final String STALLED =
            "the database completes no commits, probably because its synchronous standby does not respond or a backup holds a lock";

    private final Set<WatchedSession> sessions = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile SessionProbe probe;
    private volatile Runnable onHostLoss = () -> {};
    private volatile long nextWarning = System.nanoTime();

    public SessionWatch(SessionProbe probe) {
        this.probe = probe;
    }

    /** Gives the probe connections of its own, and sets what retires the other connections to a host that is lost. */
    public void configure(SessionProbe newProbe, Runnable reconnect) {
        probe = newProbe;
        onHostLoss = reconnect;
    }

    /** Whether the starter can find and cut this session. The primary does not list the sessions of a standby. */
    public static boolean canWatch(ConnectionMetadata session, DriverView driver) {
        return !session.standby() && driver.socketCloser().isPresent();
    }

    /** Watches a session until the result is ended. {@code timeLeft} matters only if the purpose has a deadline. */
    public WatchedSession watch(Wait purpose, ConnectionMetadata session, DriverView driver, Duration timeLeft) {
        WatchedSession watched = new WatchedSession(purpose, session, driver, timeLeft, sessions::remove);
        sessions.add(watched);
        if (!running.get() && running.compareAndSet(false, true)) {
            DaemonThreads.start("concordat-session-watch", this::run);
        }
        return watched;
    }

    /** Limits a wait without a deadline until the result is closed, which discards the connection if its session is lost. */
    public NetworkTimeouts.Limit limit(
            Wait purpose, Connection connection, ConnectionMetadata session, DriverView driver) {
        if (!canWatch(session, driver)) {
            return NetworkTimeouts.lower(connection, purpose);
        }
        WatchedSession watched = watch(purpose, session, driver, Duration.ZERO);
        return () -> watched.end().ifPresent(reason -> BorrowedConnection.discard(connection));
    }

    /** Ends the waits for the servers that this primary has replaced. */
    public void onPrimary(DatabaseIdentity primary) {
        sessions.stream()
                .filter(session -> session.database().isReplacedBy(primary))
                .forEach(session -> session.cut(REPLACED));
    }

    /** Whether a statement of the starter has been waiting for {@link Wait#NOTABLE}. */
    public boolean hasLongWaits() {
        return sessions.stream().anyMatch(WatchedSession::isLong);
    }

    /** Describes why votes or orders do not complete; empty if nothing is known. */
    public Optional<String> problem() {
        if (sessions.stream().anyMatch(WatchedSession::isStalled)) {
            return Optional.of(STALLED);
        }
        return sessions.stream().anyMatch(session -> session.purpose() == Wait.VOTE && session.isLong())
                ? Optional.of("the database has not responded to a vote for " + Wait.NOTABLE.toSeconds() + " s")
                : Optional.empty();
    }

    private void run() {
        do {
            try {
                Thread.sleep(INTERVAL.toMillis());
                check();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } finally {
                running.set(false);
            }
        } while (!sessions.isEmpty() && running.compareAndSet(false, true));
    }

    private void check() throws InterruptedException {
        Map<WatchedSession, SessionRule.Waiting> waits = sessions.stream()
                .filter(WatchedSession::isLong)
                .collect(Collectors.toMap(session -> session, WatchedSession::describe));
        if (!waits.isEmpty()) {
            probe.run(evidence -> apply(waits, evidence));
        }
    }

    /** Returns the ids of the sessions that the server must end. */
    private List<Long> apply(Map<WatchedSession, SessionRule.Waiting> waits, Evidence evidence) {
        List<Long> abandoned = new ArrayList<>();
        waits.forEach((session, wait) -> {
            Verdict verdict = SessionRule.decide(wait, evidence);
            session.setStalled(verdict == Verdict.STALLED);
            switch (verdict) {
                case WAIT -> {}
                case STALLED -> warnOfStall();
                case SERVER_REPLACED -> leaveHost(session, REPLACED);
                case HOST_LOST -> leaveHost(session, "its host is unreachable");
                case SESSION_LOST -> session.cut("the connection to it is interrupted");
                case EXPIRED, EXPIRED_IN_SERVER -> {
                    // A session whose wait has ended meanwhile may have another user.
                    if (session.cut("the transaction has timed out") && verdict == Verdict.EXPIRED_IN_SERVER) {
                        abandoned.add(wait.id());
                    }
                }
            }
        });
        return abandoned;
    }

    private void leaveHost(WatchedSession session, String reason) {
        if (session.cut(reason)) {
            // Closing a connection to that host can block.
            DaemonThreads.start("concordat-disconnect", onHostLoss);
        }
    }

    private void warnOfStall() {
        if (System.nanoTime() - nextWarning >= 0) {
            nextWarning = System.nanoTime() + WARNING_INTERVAL.toNanos();
            LOG.warn("Branches cannot be prepared or finished, problem={}", STALLED);
        }
    }
}
