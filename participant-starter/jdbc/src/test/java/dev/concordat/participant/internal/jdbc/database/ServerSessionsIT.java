package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions.Activity;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The contract of {@link ServerSessions}, for users without privileges. */
@Tag("slow")
@Timeout(120)
class ServerSessionsIT {

    @Test
    @Tag("postgresql")
    void postgresql() throws SQLException {
        try (LocalPostgres server = LocalPostgres.start()) {
            Database database = server.createDatabase();
            new JdbcFixture(server.admin()).execute("create role rotated login");
            verify(database, new Database(database.name(), database.url(), "rotated", ""), "lock table locked");
        }
    }

    @Test
    @Tag("mysql")
    void mySql() throws SQLException {
        MySqlServer server = MySqlServer.shared();
        verify(server.createDatabase(), server.createDatabase(), "lock tables locked write");
    }

    private static void verify(Database database, Database otherUser, String lock) throws SQLException {
        try (Connection holder = database.connect();
                Connection probe = database.connect();
                Connection stranger = otherUser.connect()) {
            Dialect dialect = new Dialects().of(probe);
            ServerSessions sessions = dialect.sessions();
            long id = dialect.driver(holder).sessionId(dialect.metadata(holder, false));
            JdbcFixture.execute(holder, "create table locked (n int)");
            holder.setAutoCommit(false);
            JdbcFixture.execute(holder, lock);

            assertThat(sessions.list(probe).sessions()).containsEntry(id, Activity.EXECUTING);
            ServerSessions.Listing hidden = sessions.list(stranger);
            assertThat(hidden.sessions().getOrDefault(id, hidden.showsAllUsers() ? Activity.GONE : Activity.HIDDEN))
                    .isEqualTo(Activity.HIDDEN);

            sessions.limitLockWaits(probe, 1);
            assertThatThrownBy(() -> JdbcFixture.execute(probe, "select n from locked"))
                    .matches(SqlStates::isLockTimeout);

            sessions.end(probe, id);
            await().until(() -> !sessions.list(probe).sessions().containsKey(id));
            // Connector/J's close() would try to roll back, and throw.
            holder.abort(Runnable::run);
        }
    }
}
