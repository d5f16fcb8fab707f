package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.TwoDatabasesFixture;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests which of several databases receives an order, and the result while one is unreachable. */
@ExtendWith(OutputCaptureExtension.class)
class DatabaseOrdersTest extends TwoDatabasesFixture {

    private static void givenCommitted(ScriptedDatabase server) {
        server.returnRows(
                "select kind", "kind", new Object[] {FenceKind.WORK.name().toLowerCase(Locale.ROOT)});
    }

    @Test
    void orderGoesToTheDatabaseInTheBranchName() throws SQLException {
        add("orders", orders);
        add("stock", stock);
        givenCommitted(stock);
        BranchKey named = key("1." + new DatabaseIdentity("server", 2, 0).tag());
        orders.sent().clear();

        assertThat(databases.resource().commit(named).result()).isEqualTo(CommitResult.DONE);

        assertThat(orders.sent()).isEmpty();
        assertThat(databases.resource().lane(named)).isEqualTo("stock");
        assertThat(databases.resource().lane(key("1"))).isEqualTo("several");
    }

    @Test
    void untaggedBranchIsSearchedInAllDatabases() throws SQLException {
        add("orders", orders);
        add("stock", stock);
        assertThat(databases.resource().commit(key("1")).result()).isEqualTo(CommitResult.HAZARD);

        givenCommitted(stock);

        assertThat(databases.resource().commit(key("1")).result()).isEqualTo(CommitResult.DONE);
    }

    @Test
    void resultIsInconclusiveWhileADatabaseIsUnreachable() throws SQLException {
        add("orders", orders);
        add("stock", stock);
        stock.failOn(IDENTITY_QUERY, "08006");

        assertThat(databases.resource().commit(key("1")).result()).isEqualTo(CommitResult.RETRY);
        assertThat(databases.resource().inDoubt()).isEmpty();
    }

    private static void givenPrepared(ScriptedDatabase server, String role, BranchKey key) {
        server.returnRows("pg_prepared_xacts p", "gid,owner,self,ours,ours_as_member,age", new Object[] {
            new Gid(JdbcFixture.OWNER, key, Duration.ZERO).format(), role, role, true, true, 5_000L
        });
    }

    private static boolean hasSent(ScriptedDatabase server, String fragment) {
        return server.sent().stream().anyMatch(sql -> sql.startsWith(fragment));
    }

    /** Each role may finish only its own branches. */
    @Test
    void orderGoesToTheRoleThatOwnsTheBranch() throws SQLException {
        ScriptedDatabase reports = server(1, "reports", false);
        add("orders", orders);
        add("reports", reports);
        givenPrepared(orders, "reports", key("1"));
        givenPrepared(reports, "reports", key("1"));

        databases.resource().commit(key("1"));

        assertThat(hasSent(reports, "commit prepared")).isTrue();
        assertThat(hasSent(orders, "commit prepared")).isFalse();
    }

    @Test
    void secondRoleIsUsedWhileTheFirstIsUnreachable() throws SQLException {
        ScriptedDatabase reports = server(1, "reports", false);
        add("orders", orders);
        add("reports", reports);
        givenPrepared(reports, "reports", key("1"));
        orders.failOn(IDENTITY_QUERY, "08006");

        databases.resource().commit(key("1"));

        assertThat(hasSent(reports, "commit prepared")).isTrue();
    }

    @Test
    void abortGoesToAllAndIsRetriedWhileOneIsUnreachable() throws SQLException {
        add("orders", orders);
        add("stock", stock);
        orders.returnValue("insert into", 1);
        stock.failOn(IDENTITY_QUERY, "08006");

        assertThat(databases.resource().rollback(key("1")).result()).isEqualTo(AbortResult.RETRY);

        assertThat(hasSent(orders, "insert into")).isTrue();
    }

    @Test
    void unknownBranchGetsNoVoteWhileADatabaseIsUnreachable() throws SQLException {
        add("orders", orders);
        add("stock", stock);
        stock.failOn(IDENTITY_QUERY, "08006");

        assertThatThrownBy(() -> databases.resource().vote(key("1"))).hasMessageContaining("unreachable");
    }

    @Test
    void withdrawalGoesToTheDatabaseThatPreparedTheBranch() throws SQLException {
        add("orders", orders);
        ParticipatingDatabase second = add("stock", stock);
        assertThatThrownBy(() -> databases.resource().withdraw(key("1"))).hasMessageContaining("is no longer known");
        second.resource().branches().cacheGid(new Gid(JdbcFixture.OWNER, key("1"), Duration.ZERO));

        databases.resource().withdraw(key("1"));

        assertThat(hasSent(stock, "rollback prepared")).isTrue();
        assertThat(hasSent(orders, "rollback prepared")).isFalse();
    }

    @Test
    void withdrawalGoesToTheOnlyDatabase() throws SQLException {
        add("orders", orders);
        givenPrepared(orders, "app", key("1"));
        orders.once();

        databases.resource().withdraw(key("1"));

        assertThat(hasSent(orders, "rollback prepared")).isTrue();
    }

    @Test
    void databaseThatPreparedTheBranchIsTriedFirst() throws SQLException {
        add("orders", orders);
        ParticipatingDatabase second = add("stock", stock);
        second.resource().branches().cacheGid(new Gid(JdbcFixture.OWNER, key("1"), Duration.ZERO));
        orders.sent().clear();

        databases.resource().commit(key("1"));

        assertThat(hasSent(stock, "commit prepared")).isTrue();
        assertThat(orders.sent()).isEmpty();
    }

    private static long count(CapturedOutput output, String text) {
        return output.getAll().lines().filter(line -> line.contains(text)).count();
    }

    @Test
    void outageAndRecoveryAreEachLoggedOnce(CapturedOutput output) throws SQLException {
        add("orders", orders);
        add("stock", stock);
        stock.failOn(IDENTITY_QUERY, "08006");
        databases.resource().inDoubt();
        databases.resource().commit(key("1"));
        databases.resource().rollback(key("1"));
        assertThat(count(output, "A database is unreachable, dataSource=stock")).isOne();

        stock.withIdentity(2, "app", false);
        databases.resource().commit(key("1"));
        stock.failOn(IDENTITY_QUERY, "08006");
        databases.resource().commit(key("1"));
        assertThat(count(output, "A database is unreachable, dataSource=stock")).isEqualTo(2);

        stock.withIdentity(2, "app", false);
        databases.resource().inDoubt();
        stock.failOn(IDENTITY_QUERY, "08006");
        databases.resource().inDoubt();
        assertThat(count(output, "A database is unreachable, dataSource=stock")).isEqualTo(3);
    }

    @Test
    void abortIsDoneWhenAllDatabasesResponded() throws SQLException {
        add("orders", orders);
        add("stock", stock);
        orders.returnRows("select kind", "kind", new Object[] {"tombstone"});
        stock.returnRows("select kind", "kind", new Object[] {"tombstone"});

        assertThat(databases.resource().rollback(key("1")).result()).isEqualTo(AbortResult.DONE);
    }

    @Test
    void commitWaitsForADataSourceThatIsNotCreatedYet() throws SQLException {
        add("orders", orders);
        databases.expect("tenant");
        assertThat(databases.resource().commit(key("1")).result()).isEqualTo(CommitResult.RETRY);
        assertThat(databases
                        .resource()
                        .commit(key("1." + new DatabaseIdentity("server", 1, 0).tag()))
                        .result())
                .as("its name says that it is here")
                .isEqualTo(CommitResult.HAZARD);

        databases.markCreated("tenant");

        assertThat(databases.resource().commit(key("1")).result()).isEqualTo(CommitResult.HAZARD);
    }
}
