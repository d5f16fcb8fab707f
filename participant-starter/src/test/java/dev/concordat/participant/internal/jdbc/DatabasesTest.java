package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.Databases.Home;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which of several databases a connection belongs to, and the listing of their in-doubt branches. */
class DatabasesTest extends TwoDatabases {

    @Test
    void connectionMapsToItsDatabaseWithATagIfThereAreSeveral() throws SQLException {
        ParticipatingDatabase home = add("orders", orders);
        assertThat(databases.homeOf(orders.getConnection()))
                .isInstanceOfSatisfying(
                        Home.At.class, at -> assertThat(at.tag()).isNull());
        add("stock", stock);

        assertThat(databases.homeOf(orders.getConnection())).isInstanceOfSatisfying(Home.At.class, at -> {
            assertThat(at.database()).isSameAs(home);
            assertThat(at.tag()).isEqualTo(new DatabaseIdentity("server", 1).tag());
        });
    }

    @Test
    void noBranchBeginsWherePhaseTwoCannotFinishIt() throws SQLException {
        add("orders", orders);

        assertThat(databases.homeOf(stock.getConnection()))
                .isInstanceOfSatisfying(Home.Nowhere.class, nowhere -> assertThat(nowhere.reason())
                        .contains("'db2'", "does not reach"));
        assertThat(databases.homeOf(server(1, "other", false).getConnection()))
                .isInstanceOfSatisfying(Home.Nowhere.class, nowhere -> assertThat(nowhere.reason())
                        .contains("'other'", "may not finish"));
    }

    @Test
    void aStandbyFinishesNothing() throws SQLException {
        add("replica", server(1, "app", true));

        assertThat(databases.homeOf(orders.getConnection())).isInstanceOf(Home.Nowhere.class);
    }

    @Test
    void databasesAreRecheckedForAnUnknownConnection() throws SQLException {
        ScriptedDatabase moved = server(7, "app", false);
        add("orders", moved);
        moved.leadsTo(1, "app", false);

        assertThat(databases.homeOf(orders.getConnection())).isInstanceOf(Home.At.class);
    }

    @Test
    void loginsAreRenewedBeforeAConnectionIsRefused() throws SQLException {
        databases.renewBy(() -> {
            try {
                add("orders", orders);
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        });

        assertThat(databases.homeOf(orders.getConnection())).isInstanceOf(Home.At.class);
    }

    @Test
    void inDoubtBranchesAreUnknownIfAllDatabasesAreUnreachable() throws SQLException {
        add("orders", orders);
        orders.fails(WHO, "08006");

        assertThatThrownBy(databases.resource()::inDoubt).isInstanceOf(RuntimeException.class);
    }

    @Test
    void removedDatabaseIsNoLongerQueried() throws SQLException {
        databases.remove(add("orders", orders));

        assertThat(databases.all()).isEmpty();
    }

    private static void hasPrepared(ScriptedDatabase server, String role, BranchKey key) {
        server.answers("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            new Gid(Bench.OWNER, key, Duration.ZERO).format(), role, role, true, true, 5_000L
        });
    }

    @Test
    void listsInDoubtBranchesOfAllDatabasesOldestFirst() throws SQLException {
        assertThat(databases.all()).isEmpty();
        ParticipatingDatabase first = add("orders", orders);
        ParticipatingDatabase second = add("stock", stock);
        assertThat(databases.all()).containsExactly(first, second);
        hasPrepared(orders, "app", key("1"));
        hasPrepared(stock, "app", key("2"));
        stock.answers("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            new Gid(Bench.OWNER, key("2"), Duration.ZERO).format(), "app", "app", true, true, 6_000L
        });

        assertThat(databases.resource().inDoubt())
                .extracting(PreparedBranch::branch)
                .containsExactly(key("2"), key("1"));
    }

    @Test
    void checkWithoutOwnBranchesSkipsTheInDoubtQuery() throws SQLException {
        ParticipatingDatabase database = add("orders", orders);
        assertThat(database.mayWait()).as("nobody has looked yet").isTrue();

        database.saw(List.of("somebody's"));
        assertThat(database.mayWait()).isFalse();

        database.saw(List.of("somebody's", new Gid(Bench.OWNER, key("1"), Duration.ZERO).format()));
        assertThat(database.mayWait()).isTrue();
    }
}
