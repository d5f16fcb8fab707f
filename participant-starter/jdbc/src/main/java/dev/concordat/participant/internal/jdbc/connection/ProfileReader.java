package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.conversation.ApplicationConnection;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the profile of the session behind one application connection. The same round trip may begin a held transaction. */
final class ProfileReader {

    private final SessionGuard guard;
    private final ConnectionRoute route;
    private final ConnectionModes modes;
    private final BranchEnlistment enlistment;

    /** The session that may have a held transaction's mark, until that transaction takes the connection over. */
    private @Nullable DriverView marked;

    ProfileReader(SessionGuard guard, ConnectionRoute route, ConnectionModes modes, BranchEnlistment enlistment) {
        this.guard = guard;
        this.route = route;
        this.modes = modes;
        this.enlistment = enlistment;
    }

    SessionProfile read(TransactionId transaction) throws SQLException {
        return read(transaction, () -> guard.driver().profile(guard.connection()));
    }

    /** See {@link ApplicationConnection#profileBeforeHolding}. */
    SessionProfile readBeforeHolding(TransactionId transaction, String mark, Duration timeLeft) throws SQLException {
        return read(transaction, () -> {
            DriverView driver = guard.driver();
            marked = driver.state() == DriverView.State.IDLE ? driver : null;
            return driver.profileBeforeHolding(guard.connection(), transaction, mark, timeLeft);
        });
    }

    private SessionProfile read(TransactionId transaction, BorrowedConnection.Work<SessionProfile> query)
            throws SQLException {
        return route.profile(transaction, () -> {
            Map<String, String> settings = enlistment.readDeclaredSettings(guard.connection());
            SessionProfile profile = query.run().withSettings(settings);
            route.recordDefaultIsolation(modes.defaultIsolation(profile.isolation()));
            return modes.requestedIsolation() == 0 ? profile : profile.withoutIsolation();
        });
    }

    /** Leaves the transaction that {@link #readBeforeHolding} has begun to its held transaction. */
    void markHeld() {
        marked = null;
    }

    /** Ends a transaction that {@link #readBeforeHolding} has begun in vain. The pool does not know of it. */
    void rollBackUnheldMark() throws SQLException {
        DriverView driver = marked;
        marked = null;
        if (driver != null && driver.state() != DriverView.State.IDLE) {
            driver.rollBack();
        }
    }
}
