package dev.concordat.participant.internal.jdbc;

import static dev.concordat.participant.internal.jdbc.ScriptedBench.INSERT;
import static dev.concordat.participant.internal.jdbc.ScriptedBench.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.PrepareMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Tests the conditions under which a branch may begin. */
class BranchBeginningTest {

    private final DatabaseIdentity here = new DatabaseIdentity("server", 1);
    private final ScriptedBench bench = new ScriptedBench(PrepareMode.ON_RETURN);
    private final Connection connection = bench.connection();

    BranchBeginningTest() throws SQLException {}

    @BeforeEach
    void thereAreSlots() {
        look(bench, 5);
    }

    @AfterEach
    void end() {
        bench.close();
    }

    private void look(ScriptedBench where, int slots, String... prepared) {
        slots(where).look(here, () -> List.of(prepared), gids -> new SlotGate.Seen(slots, gids));
    }

    private static SlotGate slots(ScriptedBench where) {
        return where.bank.resource().slots();
    }

    @Test
    void activeBranchHoldsASlotUntilItRollsBack() throws SQLException {
        update(connection, INSERT);
        assertThat(slots(bench).isQuiet(here)).isFalse();

        connection.rollback();

        assertThat(slots(bench).isQuiet(here)).isTrue();
    }

    @Test
    void branchEndedOnTheDriverConnectionReleasesItsSlot() throws SQLException {
        update(connection, INSERT);
        connection.unwrap(BaseConnection.class).commit();

        assertThatThrownBy(() -> update(connection, INSERT)).hasMessageContaining("was ended by SQL");

        assertThat(slots(bench).isQuiet(here)).isTrue();
    }

    @Test
    void onlyADeclaredReadOnlyBranchNeedsNoSlot() throws SQLException {
        look(bench, 1, "somebody's");
        assertThatThrownBy(() -> update(connection, "select 1")).hasMessageContaining("low on slots");

        connection.setReadOnly(true);

        assertThatCode(() -> update(connection, "select 1")).doesNotThrowAnyException();
    }

    @Test
    void joiningAHeldTransactionNeedsNoSlot() throws SQLException {
        try (ScriptedBench holding = new ScriptedBench(PrepareMode.ON_REQUEST)) {
            Connection first = holding.connection();
            update(first, INSERT);
            first.commit();
            look(holding, 1, "somebody's");

            assertThatCode(() -> update(first, INSERT)).doesNotThrowAnyException();
        }
    }

    @Test
    void branchThatFailsToBeginReleasesItsSlot() throws SQLException {
        try (ScriptedBench holding = new ScriptedBench(PrepareMode.ON_REQUEST)) {
            look(holding, 5);
            holding.held.drain(Duration.ZERO);

            assertThatThrownBy(() -> update(holding.connection(), INSERT)).hasMessageContaining("is shutting down");

            assertThat(slots(holding).isQuiet(here)).isTrue();
        }
    }

    @Test
    void databaseThatPhaseTwoCannotReachForcesAnAbort() throws SQLException {
        ScriptedDatabase unknown = new ScriptedDatabase("app").leadsTo(9, "app", false);
        Connection stray = new EnlistingDataSource(unknown, bench.enlistment).getConnection();
        stray.setAutoCommit(false);

        assertThatThrownBy(() -> update(stray, INSERT)).hasMessageContaining("does not reach");

        assertThat(bench.registry.rollbackOnly()).isPresent();
    }

    @Test
    void writesOutsideOfALocalTransactionCanBeAllowed() throws SQLException {
        bench.autoCommitWrites = true;
        connection.setAutoCommit(true);

        update(connection, INSERT);

        assertThat(bench.server.sent()).containsExactly(INSERT);
    }

    /** The notification would be delivered immediately. */
    @Test
    void notifyingFunctionIsRejectedOutsideALocalTransaction() throws SQLException {
        bench.server.answers("pg_proc", "name,text,view", new Object[] {"tells", "perform pg_notify('x', '')", false});
        connection.setAutoCommit(true);

        assertThatThrownBy(() -> update(connection, "select tells()")).hasMessageContaining("view that notifies");
        assertThatCode(() -> update(connection, "select other()")).doesNotThrowAnyException();
    }
}
