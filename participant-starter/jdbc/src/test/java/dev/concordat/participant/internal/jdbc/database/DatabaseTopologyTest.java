package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.TwoDatabasesFixture;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the routing of commits and aborts among standbys, clones and restarted servers. */
class DatabaseTopologyTest extends TwoDatabasesFixture {

    private static final String ORIGIN_TAG = new DatabaseIdentity("server", 1, 0).tag();

    private Object send(Order order, BranchKey key) {
        return new PhaseTwo(ResourceRegistry.forSingleResource(databases.resource()), 1, Duration.ZERO)
                .executeNow(order, key)
                .result();
    }

    @Test
    void theOriginTagIsThatOfReleasedVersions() {
        assertThat(new DatabaseIdentity("7000000000000000001", 16384, 5).tag()).isEqualTo("d5d1l3");
    }

    @Test
    void twoRolesOfARestartedServerAreNotTakenForTwoExecutions() throws SQLException {
        ScriptedDatabase reports = server(1, "reports", false);
        add("orders", orders);
        ParticipatingDatabase second = add("reports", reports);
        for (ScriptedDatabase role : new ScriptedDatabase[] {orders, reports}) {
            role.startedAt(5).withIdentity(1, "app", false).returnRows("select kind", "kind", new Object[] {"work"});
        }
        second.fetchMetadata();

        assertThat(send(Order.COMMIT, key("1"))).isEqualTo(CommitResult.DONE);
    }

    @Test
    void primaryThatBecameAStandbyGivesNoFinalResult() throws SQLException {
        add("orders", orders);
        add("stock", stock);
        orders.returnRows("select kind", "kind", new Object[] {"tombstone"});
        stock.returnRows("select kind", "kind", new Object[] {"tombstone"});
        stock.startedAt(5).withIdentity(2, "app", true);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(send(Order.COMMIT, key("1"))).isEqualTo(CommitResult.RETRY);
            assertThat(send(Order.ABORT, key("1"))).isEqualTo(AbortResult.RETRY);
        }
    }

    @Test
    void standbyOfAnotherDatabaseDelaysOnlyBranchesItMayHold() throws SQLException {
        add("orders", orders);
        add("reports", server(2, "app", true));
        orders.returnRows("select kind", "kind", new Object[] {"tombstone"});

        assertThat(send(Order.ABORT, key("1"))).isEqualTo(AbortResult.DONE);
        assertThat(send(Order.COMMIT, key("1"))).isEqualTo(CommitResult.RETRY);
        assertThat(send(Order.COMMIT, key("1." + ORIGIN_TAG))).isEqualTo(CommitResult.HAZARD);
        assertThat(send(Order.COMMIT, key("1." + new DatabaseIdentity("server", 2, 0).tag())))
                .isEqualTo(CommitResult.RETRY);
    }

    @Test
    void replicaDelaysNothing() throws SQLException {
        add("orders", orders);
        add("replica", new ScriptedDatabase("app").startedAt(5).withIdentity(1, "app", true));

        assertThat(send(Order.COMMIT, key("1"))).isEqualTo(CommitResult.HAZARD);
        assertThat(send(Order.COMMIT, key("1." + ORIGIN_TAG))).isEqualTo(CommitResult.HAZARD);
    }

    @Test
    void aDatabaseThatWasNeverReachedMayBeTheCloneWithTheBranch() throws SQLException {
        add("orders", orders);
        assertThatThrownBy(() -> add("stock", stock.failOn(IDENTITY_QUERY, "08006")))
                .isInstanceOf(SQLException.class);

        assertThat(send(Order.COMMIT, key("1." + ORIGIN_TAG))).isEqualTo(CommitResult.RETRY);
    }

    @Test
    void evidenceFromTwoServersIsNoVote() throws SQLException {
        ParticipatingDatabase database = add("orders", orders);
        Gid gid = new Gid(JdbcFixture.OWNER, key("1"), Duration.ZERO);
        orders.returnRows("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            gid.format(), "app", "app", true, true, 5L
        });
        orders.startedAt(5).withIdentity(1, "app", false);
        orders.startedAt(0).withIdentity(1, "app", false).once();

        assertThat(database.resource().branches().isPrepared(gid)).isFalse();
        assertThat(database.resource().branches().isPrepared(gid)).isTrue();
    }
}
