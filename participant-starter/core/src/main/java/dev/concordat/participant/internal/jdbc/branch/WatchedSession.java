package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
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

    private final DatabaseIdentity database;
    private final DriverView driver;
    private final Consumer<WatchedSession> onEnd;
    private final long startNanos = System.nanoTime();
    private final CountDownLatch lost = new CountDownLatch(1);
    private boolean ended;
    private @Nullable String lossReason;

    WatchedSession(DatabaseIdentity database, DriverView driver, Consumer<WatchedSession> onEnd) {
        this.database = database;
        this.driver = driver;
        this.onEnd = onEnd;
    }

    DatabaseIdentity database() {
        return database;
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Ends the wait, because no response will arrive. Does nothing after {@link #end}, when the connection may have another user. */
    synchronized void markLost(String reason) {
        if (!ended && lossReason == null) {
            lossReason = reason;
            lost.countDown();
            closeSocket(driver);
        }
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

    /** Waits until the server no longer executes the session's statement, or until the session has reached that age. */
    void awaitLoss(Duration maxAge) {
        try {
            var unused = lost.await(maxAge.minus(age()).toMillis(), TimeUnit.MILLISECONDS);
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
