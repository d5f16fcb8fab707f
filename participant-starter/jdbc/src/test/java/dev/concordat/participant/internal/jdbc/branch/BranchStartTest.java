package dev.concordat.participant.internal.jdbc.branch;

import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.ScriptedJdbcFixture;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Tests the conditions under which a branch may begin. */
class BranchStartTest {

    private final DatabaseIdentity identity = new DatabaseIdentity("server", 1, 0);
    private final ScriptedJdbcFixture fixture = new ScriptedJdbcFixture();
    private final Connection connection = fixture.connection();

    BranchStartTest() throws SQLException {}

    @BeforeEach
    void givenFreeSlots() {
        scan(fixture, 5);
    }

    @AfterEach
    void end() {
        fixture.close();
    }

    private void scan(ScriptedJdbcFixture target, int slots, String... prepared) {
        slots(target).scan(identity, () -> new DatabaseStatus(slots, List.of(prepared), List.of(), 0));
    }

    private static SlotAllocator slots(ScriptedJdbcFixture target) {
        return target.bank.resource().slots();
    }

    @Test
    void activeBranchHoldsASlotUntilItRollsBack() throws SQLException {
        update(connection, INSERT);
        assertThat(slots(fixture).isIdle(identity)).isFalse();

        connection.rollback();

        assertThat(slots(fixture).isIdle(identity)).isTrue();
    }

    @Test
    void branchEndedOnTheDriverConnectionReleasesItsSlot() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        update(connection, INSERT);
        connection.unwrap(BaseConnection.class).commit();

        assertThatThrownBy(() -> update(connection, INSERT)).hasMessageContaining("was ended by SQL");

        assertThat(slots(fixture).isIdle(identity)).isTrue();
    }

    @Test
    void onlyADeclaredReadOnlyBranchNeedsNoSlot() throws SQLException {
        scan(fixture, 1, "somebody's");
        assertThatThrownBy(() -> update(connection, "select 1")).hasMessageContaining("low on slots");

        connection.setReadOnly(true);

        assertThatCode(() -> update(connection, "select 1")).doesNotThrowAnyException();
    }

    @Test
    void joiningAHeldTransactionNeedsNoSlot() throws SQLException {
        try (ScriptedJdbcFixture holding = new ScriptedJdbcFixture()) {
            Connection first = holding.connection();
            update(first, INSERT);
            first.commit();
            scan(holding, 1, "somebody's");

            assertThatCode(() -> update(first, INSERT)).doesNotThrowAnyException();
        }
    }

    @Test
    void branchThatFailsToBeginReleasesItsSlot() throws SQLException {
        try (ScriptedJdbcFixture holding = new ScriptedJdbcFixture()) {
            scan(holding, 5);
            holding.bindCall("1");
            holding.held.drain(Duration.ZERO);

            assertThatThrownBy(() -> update(holding.connection(), INSERT)).hasMessageContaining("is shutting down");

            assertThat(slots(holding).isIdle(identity)).isTrue();
        }
    }

    @Test
    void databaseThatPhaseTwoCannotReachForcesAnAbort() throws SQLException {
        ScriptedDatabase unknown = new ScriptedDatabase("app").withIdentity(9, "app", false);
        Connection stray = new EnlistingDataSource(unknown, fixture.enlistment).getConnection();
        stray.setAutoCommit(false);

        assertThatThrownBy(() -> update(stray, INSERT)).hasMessageContaining("does not reach");

        assertThat(fixture.registry.rollbackCause()).isPresent();
    }

    /** The notification would be delivered immediately. */
    @Test
    void notifyingFunctionIsRejectedOutsideALocalTransaction() throws SQLException {
        fixture.use(TestRules.EARLY_PREPARE);
        fixture.server.returnRows(
                "pg_proc", "name,text,view", new Object[] {"tells", "perform pg_notify('x', '')", false});
        connection.setAutoCommit(true);

        assertThatThrownBy(() -> update(connection, "select tells()")).hasMessageContaining("view that notifies");
        assertThatCode(() -> update(connection, "select other()")).doesNotThrowAnyException();
    }
}
