package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.TwoDatabasesFixture;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which of several databases a connection belongs to, and the listing of their in-doubt branches. */
class DatabasesTest extends TwoDatabasesFixture {

    @Test
    void connectionMapsToItsDatabaseWithATagIfThereAreSeveral() throws SQLException {
        ParticipatingDatabase home = add("orders", orders);
        assertThat(databases.locate(orders.getConnection()))
                .isInstanceOfSatisfying(
                        Location.Found.class, found -> assertThat(found.tag()).isNull());
        add("stock", stock);

        assertThat(databases.locate(orders.getConnection())).isInstanceOfSatisfying(Location.Found.class, found -> {
            assertThat(found.database()).isSameAs(home);
            assertThat(found.tag()).isEqualTo(new DatabaseIdentity("server", 1, 0).tag());
        });
    }

    @Test
    void noBranchBeginsWherePhaseTwoCannotFinishIt() throws SQLException {
        add("orders", orders);

        assertThat(databases.locate(stock.getConnection()))
                .isInstanceOfSatisfying(
                        Location.NotFound.class,
                        notFound -> assertThat(notFound.reason()).contains("'db2'", "does not reach"));
        assertThat(databases.locate(server(1, "other", false).getConnection()))
                .isInstanceOfSatisfying(
                        Location.NotFound.class,
                        notFound -> assertThat(notFound.reason()).contains("'other'", "may not finish"));
    }

    @Test
    void aStandbyFinishesNothing() throws SQLException {
        add("replica", server(1, "app", true));

        assertThat(databases.locate(orders.getConnection())).isInstanceOf(Location.NotFound.class);
    }

    @Test
    void databasesAreRecheckedForAnUnknownConnection() throws SQLException {
        ScriptedDatabase moved = server(7, "app", false);
        add("orders", moved);
        moved.withIdentity(1, "app", false);

        assertThat(databases.locate(orders.getConnection())).isInstanceOf(Location.Found.class);
    }

    @Test
    void loginsAreRenewedBeforeAConnectionIsRefused() throws SQLException {
        databases.setLoginRefresher(() -> {
            try {
                add("orders", orders);
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        });

        assertThat(databases.locate(orders.getConnection())).isInstanceOf(Location.Found.class);
    }

    @Test
    void inDoubtBranchesAreUnknownIfAllDatabasesAreUnreachable() throws SQLException {
        add("orders", orders);
        orders.failOn(IDENTITY_QUERY, "08006");

        assertThatThrownBy(databases.resource()::inDoubt).isInstanceOf(RuntimeException.class);
    }

    @Test
    void removedDatabaseIsNoLongerQueried() throws SQLException {
        databases.remove(add("orders", orders));

        assertThat(databases.all()).isEmpty();
    }

    private static void givenPrepared(ScriptedDatabase server, String role, BranchKey key) {
        server.returnRows("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            new Gid(JdbcFixture.OWNER, key, Duration.ZERO).format(), role, role, true, true, 5_000L
        });
    }

    @Test
    void listsInDoubtBranchesOfAllDatabasesOldestFirst() throws SQLException {
        assertThat(databases.all()).isEmpty();
        ParticipatingDatabase first = add("orders", orders);
        ParticipatingDatabase second = add("stock", stock);
        assertThat(databases.all()).containsExactly(first, second);
        givenPrepared(orders, "app", key("1"));
        givenPrepared(stock, "app", key("2"));
        stock.returnRows("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            new Gid(JdbcFixture.OWNER, key("2"), Duration.ZERO).format(), "app", "app", true, true, 6_000L
        });

        assertThat(databases.resource().inDoubt())
                .extracting(PreparedBranch::branch)
                .containsExactly(key("2"), key("1"));
    }

    @Test
    void checkWithoutOwnBranchesSkipsTheInDoubtQuery() throws SQLException {
        ParticipatingDatabase database = add("orders", orders);
        assertThat(database.mayHavePreparedBranches())
                .as("nobody has looked yet")
                .isTrue();

        database.recordScan(List.of("somebody's"));
        assertThat(database.mayHavePreparedBranches()).isFalse();

        database.recordScan(List.of("somebody's", new Gid(JdbcFixture.OWNER, key("1"), Duration.ZERO).format()));
        assertThat(database.mayHavePreparedBranches()).isTrue();
    }
}
