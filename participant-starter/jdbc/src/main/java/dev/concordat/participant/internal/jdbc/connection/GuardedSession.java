package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.lostupdate.ConnectionGuard;
import dev.concordat.participant.internal.jdbc.lostupdate.TransactionTrace;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shows the guard against lost updates where a connection's statements run. */
record GuardedSession(SessionGuard session, ConnectionRoute route, Supplier<ConnectionState> state)
        implements ConnectionGuard.Session {

    @Override
    public Connection connection() {
        return session.connection();
    }

    @Override
    public @Nullable TransactionTrace branch() {
        LocalBranch branch = state.get().branch();
        return branch == null ? null : branch.transaction().trace();
    }

    @Override
    public boolean isIndependent() {
        return state.get() instanceof ConnectionState.Independent;
    }

    @Override
    public @Nullable String tenant() {
        return route.tenant();
    }

    @Override
    public void watch(Statement statement) throws SQLException {
        LocalBranch branch = state.get().branch();
        if (branch != null) {
            branch.openBranch().afterStatement();
            branch.openBranch().beforeStatement(statement);
        }
    }
}
