package dev.concordat.participant.internal.jdbc.watch;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.support.DaemonThreads;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A database session for whose response a thread waits, and which {@link SessionWatch} may find lost. Thread-safe. */
public final class WatchedSession {

    private static final Logger LOG = LoggerFactory.getLogger(WatchedSession.class);

    private final Wait purpose;
    private final ConnectionMetadata session;
    private final DriverView driver;
    private final Duration timeLeft;
    private final Consumer<WatchedSession> onEnd;
    private final long startNanos = System.nanoTime();
    private final CountDownLatch lost = new CountDownLatch(1);
    private volatile boolean stalled;
    private boolean ended;
    private @Nullable String lossReason;

    WatchedSession(
            Wait purpose,
            ConnectionMetadata session,
            DriverView driver,
            Duration timeLeft,
            Consumer<WatchedSession> onEnd) {
        this.purpose = purpose;
        this.session = session;
        this.driver = driver;
        this.timeLeft = timeLeft;
        this.onEnd = onEnd;
    }

    Wait purpose() {
        return purpose;
    }

    DatabaseIdentity database() {
        return session.database();
    }

    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** The application's statements may take any time, and a session that is cut needs no further evidence. */
    boolean isLong() {
        return purpose.cut() != Wait.Cut.SERVER_REPLACED && lost.getCount() > 0 && age().compareTo(Wait.NOTABLE) >= 0;
    }

    SessionRule.Waiting describe() {
        return new SessionRule.Waiting(purpose, session, driver.sessionId(session), age(), timeLeft);
    }

    boolean isStalled() {
        return stalled;
    }

    void setStalled(boolean now) {
        stalled = now;
    }

    /** Ends the wait. Returns false if it has ended already, after which the connection may have another user. */
    synchronized boolean cut(String reason) {
        if (ended || lossReason != null) {
            return false;
        }
        lossReason = reason;
        lost.countDown();
        closeSocket(driver);
        return true;
    }

    /** Makes a thread that waits for the session fail, if the driver allows that. Closing a TLS socket can block. */
    public static void closeSocket(DriverView driver) {
        driver.socketCloser()
                .ifPresent(closer -> DaemonThreads.start("concordat-disconnect", () -> {
                    try {
                        closer.run();
                    } catch (SQLException | RuntimeException e) {
                        LOG.debug("Could not close the socket of a lost session, which may be closed already", e);
                    }
                }));
    }

    /** Waits without a connection until the server no longer executes the statement, or the watch has had time to end it. */
    public void awaitLoss() {
        try {
            var unused = lost.await(timeLeft.plus(Wait.SILENCE).minus(age()).toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops watching, and returns why the session is lost, if it is. The caller must then discard its connection. */
    public synchronized Optional<String> end() {
        ended = true;
        onEnd.accept(this);
        return Optional.ofNullable(lossReason);
    }
}
