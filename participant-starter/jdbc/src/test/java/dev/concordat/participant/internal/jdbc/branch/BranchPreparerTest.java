package dev.concordat.participant.internal.jdbc.branch;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcDefaults;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.BranchId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.core.BaseConnection;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests how a local transaction with early prepare reaches its vote when that takes more than one check. */
@ExtendWith(OutputCaptureExtension.class)
class BranchPreparerTest {

    private static final String ASSIGNED = "select pg_catalog.pg_current_xact_id_if_assigned()";
    private static final String PREPARE = "prepare transaction";

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture().use(TestRules.EARLY_PREPARE);
    private final ScriptedDatabase server = fixture.server;
    private final Connection connection = fixture.connection();

    BranchPreparerTest() throws SQLException {}

    @AfterEach
    void end() {
        fixture.close();
    }

    /** PREPARE rejects a transaction that has notified; a commit would deliver the notification before the decision. */
    @Test
    void readerThatMayHaveNotifiedGetsATrialPrepare() throws SQLException {
        DatabaseIdentity identity = new DatabaseIdentity("server", 1, 0);
        SlotAllocator slots = fixture.bank.resource().slots();
        slots.scan(identity, () -> new DatabaseStatus(5, List.of(), List.of(), 0));
        update(connection, "select pg_notify('news', 'a')");

        connection.commit();

        assertThat(fixture.hasSent(PREPARE)).isTrue();
        assertThat(server.sent().get(server.sent().size() - 1)).startsWith("rollback prepared");
        assertThat(slots.isIdle(identity)).isTrue();
    }

    @Test
    void branchThatNotifiedIsRefused() throws SQLException {
        server.failOn(PREPARE, "0A000");
        update(connection, "select pg_notify('news', 'a')");

        assertThatThrownBy(connection::commit).isInstanceOf(BranchRefusedException.class);

        assertThat(server.sent()).endsWith("rollback");
    }

    @Test
    void queriesForWritesIfThereIsNoUpdateCount() throws SQLException {
        server.returnValue("pg_current_xact_id_if_assigned", "77");
        update(connection, "call writes()");

        connection.commit();

        assertThat(server.sent()).contains(ASSIGNED);
        assertThat(fixture.hasSent(PREPARE)).isTrue();
    }

    @Test
    void branchWithoutWritesIsCommittedDirectly() throws SQLException {
        server.returnValue("pg_current_xact_id_if_assigned", null);
        update(connection, "call reads()");

        connection.commit();

        assertThat(server.sent()).endsWith(ASSIGNED, "commit");
    }

    /** The starter cannot see the work on the unwrapped connection. */
    @Test
    void writeOnTheUnwrappedConnectionIsFoundAndPrepared() throws SQLException {
        server.returnValue("pg_current_xact_id_if_assigned", "77");
        connection.unwrap(BaseConnection.class);

        connection.commit();

        assertThat(server.sent()).contains(ASSIGNED);
        assertThat(fixture.hasSent(PREPARE)).isTrue();
    }

    @Test
    void commitOnTheUnwrappedConnectionForcesAnAbort() throws SQLException {
        update(connection, INSERT);
        connection.unwrap(BaseConnection.class).commit();

        assertThatThrownBy(connection::commit).hasMessageContaining("may be committed");

        assertThat(fixture.registry.rollbackCause()).isPresent();
        assertThat(fixture.hasSent(PREPARE)).isFalse();
    }

    @Test
    void timedOutBranchIsRolledBack() throws SQLException {
        update(connection, INSERT);
        fixture.nanos.addAndGet(ScriptedJdbcFixture.TIME.toNanos());

        assertThatThrownBy(connection::commit).hasMessageContaining("it timed out");

        assertThat(server.sent()).endsWith("rollback");
    }

    @Test
    void lostPrepareResponseIsFollowedByALookup() throws SQLException {
        server.failOn(PREPARE, "08006");
        update(connection, INSERT);

        assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);

        assertThat(fixture.hasSent("pg_prepared_xacts p")).isTrue();
    }

    @Test
    void applicationsLockTimeoutAlsoAppliesToPrepare() throws SQLException {
        update(connection, "set local lock_timeout = '3s'");
        update(connection, INSERT);

        connection.commit();

        assertThat(fixture.hasSent("select pg_catalog.set_config('lock_timeout', '10000ms', true) where"))
                .isTrue();
    }

    @Test
    void prepareUsesTheBranchLockTimeoutByDefault() throws SQLException {
        update(connection, INSERT);

        connection.commit();

        assertThat(fixture.hasSent("set local lock_timeout = '10000ms'; set constraints"))
                .isTrue();
    }

    @Test
    void aFullServerRefusesWithARemedy() throws SQLException {
        server.failOn(PREPARE, "53200");
        update(connection, INSERT);

        assertThatThrownBy(connection::commit)
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("no slot left for another prepared transaction");
    }

    @Test
    void preparedBranchIsRememberedAndKeepsItsSlot() throws SQLException {
        DatabaseIdentity identity = new DatabaseIdentity("server", 1, 0);
        SlotAllocator slots = fixture.bank.resource().slots();
        slots.scan(identity, () -> new DatabaseStatus(5, List.of(), List.of(), 0));
        update(connection, INSERT);

        connection.commit();

        BranchKey key = new BranchKey(
                ScriptedJdbcFixture.ID, fixture.registry.local().prepared().get(0));
        assertThat(fixture.bank.resource().isKnownLocally(key)).isTrue();
        assertThat(slots.isIdle(identity)).isFalse();
        fixture.bank.resource().commit(key);
        assertThat(slots.isIdle(identity)).isTrue();
    }

    /** A prepared transaction belongs to the role that prepares it. */
    @Test
    void roleIsRestoredBeforePrepare() throws SQLException {
        update(connection, INSERT);

        connection.commit();

        assertThat(fixture.hasSent("set local role none; ")).isTrue();
        assertThat(fixture.hasSent("session authorization"))
                .as("the server reports that it is who it was")
                .isFalse();
    }

    @Test
    void queryThatWroteIsNotTreatedAsReadOnlyAgain() throws SQLException {
        server.failOn("no reader, but transaction", "22P02");
        update(connection, "select writes()");
        connection.commit();
        assertThat(server.sent())
                .contains("rollback to savepoint concordat_reader; release savepoint concordat_reader");
        server.sent().clear();
        server.returnValue("pg_current_xact_id_if_assigned", "77");

        update(connection, "select writes()");
        connection.commit();

        assertThat(server.sent()).contains(ASSIGNED);
        assertThat(fixture.hasSent("no reader, but transaction")).isFalse();
    }

    @Test
    void unexecutedStatementIsNotWork() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.addBatch(INSERT);
        }

        connection.commit();

        assertThat(fixture.hasSent(PREPARE)).isFalse();
        assertThat(fixture.registry.local().prepared()).isEmpty();
    }

    /** The branch name includes the database tag, but the caller aborted it under the shorter name. */
    @Test
    void rejectsWorkAfterItsAbortWithSeveralDatabases() throws SQLException {
        ScriptedDatabase stock =
                new ScriptedDatabase("app").returnValue("to_regclass", "public").withIdentity(2, "app", false);
        ParticipatingDatabase second = new ParticipatingDatabase(
                "stock",
                stock,
                () -> {},
                fixture.databases.dialects(),
                phaseTwo -> JdbcDefaults.resource(
                        phaseTwo,
                        JdbcFixture.OWNER,
                        new JdbcFenceJournal(phaseTwo, JdbcFixture.OWNER, Duration.ofMillis(200)),
                        fixture.callbacks),
                transaction -> null);
        fixture.databases.add(second);
        second.fetchMetadata();
        fixture.bindCall("4");
        update(connection, INSERT);
        server.returnRows("select kind", "kind", new Object[] {"tombstone"});

        assertThatThrownBy(connection::commit).hasMessageContaining("this work came too late");

        assertThat(fixture.hasSent(PREPARE)).isFalse();
    }

    /** Scripts these branches as prepared, each under its own gid, which includes the remaining time. */
    private void givenPrepared(String... branches) {
        server.returnRows(
                "pg_prepared_xacts p",
                "gid,owner,self,ours,ours_as_member,age",
                Arrays.stream(branches)
                        .map(name -> new BranchKey(ScriptedJdbcFixture.ID, new BranchId(name)))
                        .map(key -> new Gid(JdbcFixture.OWNER, key, ScriptedJdbcFixture.TIME).format())
                        .map(gid -> new Object[] {gid, "app", "app", true, true, 5L})
                        .toArray(Object[][]::new));
    }

    @Test
    void preparedBranchCountsDespiteALostResponse(CapturedOutput output) throws SQLException {
        update(connection, INSERT);
        server.failOn(PREPARE, "08006");
        givenPrepared("1", "0", "0.1");

        connection.commit();

        BranchId prepared = fixture.registry.local().prepared().get(0);
        verify(fixture.callbacks).defer(new BranchKey(ScriptedJdbcFixture.ID, prepared));
        assertThat(output).contains("The response to PREPARE was lost, but the branch is prepared");
    }

    @Test
    void receivedResponseIsNotLoggedAsLost(CapturedOutput output) throws SQLException {
        update(connection, INSERT);

        connection.commit();

        assertThat(output).doesNotContain("The response to PREPARE was lost");
    }

    /** The row exists, but is invisible until the outcome. */
    @Test
    void rollbackAfterOverlappingAnOwnBranchNamesTheTable() throws SQLException {
        update(connection, INSERT);
        connection.commit();
        server.returnRows("with locks as materialized", "gid,tables", new Object[] {"concordat:c:t:1:bank:5", "note"});
        update(connection, INSERT);

        connection.rollback();

        assertThat(BranchScope.current().orElseThrow().failureHint())
                .get()
                .asString()
                .contains("has used note");
    }

    @Test
    void refusedBranchAbortsTheGlobalTransaction() throws SQLException {
        server.failOn(PREPARE, "42710");
        update(connection, INSERT);
        assertThatThrownBy(connection::commit).isInstanceOf(BranchRefusedException.class);

        fixture.registry.seal();

        assertThat(fixture.registry.rollbackCause())
                .get()
                .extracting(AbortCause::reason)
                .isEqualTo("branch-refused");
    }

    @Test
    void branchThatTheServerCannotPrepareAbortsTheGlobalTransaction() throws SQLException {
        server.failOn(PREPARE, "40001");
        update(connection, INSERT);
        assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);

        fixture.registry.seal();

        assertThat(fixture.registry.rollbackCause())
                .get()
                .extracting(AbortCause::reason)
                .isEqualTo("vote-refused");
    }
}
