package dev.concordat.participant.internal.jdbc.connection;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.ID;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.InstanceTag;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what statements outside a local transaction send in a conversation. */
class JoinedStatementsTest {

    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final ScriptedDatabase server = fixture.server;

    JoinedStatementsTest() throws SQLException {}

    private BranchScope.Binding bind(BranchRegistry registry) {
        return TestDefaults.scope(ID, registry, ScriptedJdbcFixture.TIME, fixture.nanos::get)
                .bind();
    }

    @AfterEach
    void end() {
        fixture.close();
    }

    /** Returns the number of the session that ran the statement. */
    private int execute(String sql) throws SQLException {
        try (Connection connection = fixture.dataSource.getConnection()) {
            ScriptedJdbcFixture.update(connection, sql);
            return server.session();
        }
    }

    @Test
    void statementsNeedNeitherASavepointNorABranchIdOfTheirOwn() throws SQLException {
        int held = execute(INSERT);

        assertThat(execute(INSERT)).isEqualTo(held);
        assertThat(execute("select 1")).isEqualTo(held);

        assertThat(fixture.hasSent("savepoint")).isFalse();
        assertThat(fixture.registry.calls().open().value()).isEqualTo("2");
    }

    @Test
    void advisoryLockJoinsAlthoughReadOnlyModeAllowsIt() throws SQLException {
        execute("select 1");
        assertThat(fixture.held.holds(ID)).isFalse();

        execute("select pg_advisory_xact_lock(1)");

        assertThat(fixture.held.holds(ID)).isTrue();
    }

    @Test
    void laterCallAbortsIfAnotherInstanceHoldsTheTransactionToo() throws SQLException {
        execute(INSERT);
        server.returnValue("application_name like", "held " + ID.value() + " i-2");
        BranchRegistry call = BranchRegistry.ofCall(new BranchId("2"), JdbcFixture.OWNER.participant());

        try (BranchScope.Binding later = bind(call)) {
            assertThatThrownBy(() -> execute("select 1")).hasMessageContaining("two instances");
        }

        assertThat(call.globalAbortCause()).map(AbortCause::reason).contains("held-twice");
    }

    @Test
    void queryAbortsAfterACallBackHasWrittenAtAnotherInstance() {
        recordCallBackTo("i-2");
        server.returnValue("application_name like", "held " + ID.value() + " i-2");

        assertThatThrownBy(() -> execute("select 1")).hasMessageContaining("a call back");

        assertThat(fixture.registry.globalAbortCause()).map(AbortCause::reason).contains("held-twice");
    }

    @Test
    void localTransactionAbortsAfterACallBackHasWrittenAtAnotherInstance() throws SQLException {
        recordCallBackTo("i-2");
        server.returnValue("application_name like", "held " + ID.value() + " i-2");

        try (Connection local = fixture.connection()) {
            assertThatThrownBy(() -> ScriptedJdbcFixture.update(local, INSERT)).hasMessageContaining("a call back");
        }

        assertThat(fixture.hasSent(INSERT)).isFalse();
    }

    @Test
    void statementRunsIfTheCallBackHasWrittenInAnotherDatabase() throws SQLException {
        recordCallBackTo("i-2");

        execute(INSERT);

        assertThat(fixture.registry.rollbackCause()).isEmpty();
    }

    @Test
    void callBackToThisInstanceCostsNoQuery() throws SQLException {
        recordCallBackTo(fixture.held.instance());

        execute("select 1");

        assertThat(fixture.hasSent("application_name like")).isFalse();
    }

    private void recordCallBackTo(String instance) {
        BranchId call = fixture.registry.calls().open();
        BranchesHeader.Entry held = BranchesHeader.Entry.held(call.child(1), JdbcFixture.OWNER.participant(), instance);
        fixture.registry.calls().recordResponse(call, new BranchesHeader(List.of(held)));
    }

    @Test
    void holderOfAnotherParticipantInTheDatabaseIsIgnored() {
        String prefix = "held " + ID.value() + " ";
        String own = InstanceTag.addTo("i-2", JdbcFixture.OWNER.participant());

        server.returnValue("application_name like", prefix + InstanceTag.addTo("i-2", new ParticipantName("stock")));
        assertThat(fixture.bank.resource().findRemoteHolder(ID)).isEmpty();
        server.returnValue("application_name like", prefix + own);
        assertThat(fixture.bank.resource().findRemoteHolder(ID)).contains(own);
        server.returnValue("application_name like", prefix + "older.0a1b2c3d");
        assertThat(fixture.bank.resource().findRemoteHolder(ID)).isPresent();
    }
}
