package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests work that is declared read-only in a held transaction where other work writes. */
@Timeout(60)
class HeldReadersTest {

    private static final String READER = "savepoint concordat_1; set transaction read only";
    private static final String NO_MORE = "release savepoint concordat_1; savepoint concordat_1; ";

    private final HeldBench bench = new HeldBench(1);

    HeldReadersTest() throws SQLException {}

    @BeforeEach
    void somebodyHasBegunIt() throws SQLException {
        BranchScope first = HeldBench.call("1");
        bench.begin(first).commit();
        first.endStays(HeldEnlistment.End.KEPT);
        bench.sent.clear();
    }

    @AfterEach
    void close() {
        bench.held.close();
    }

    private HeldWork begin(BranchScope scope, boolean onlyReads) throws SQLException {
        when(bench.present().isReadOnly()).thenReturn(onlyReads);
        return bench.begin(scope);
    }

    @Test
    void serverRejectsWritesUntilTheReadOnlyWorkEnds() throws SQLException {
        HeldWork reader = begin(HeldBench.call("2"), true);
        assertThat(bench.sent).endsWith(READER);

        reader.commit();

        assertThat(bench.sent).endsWith(NO_MORE);
    }

    @Test
    void nestedCallMayWrite() throws SQLException {
        begin(HeldBench.initiator(), true);

        begin(HeldBench.call("2"), false);

        assertThat(bench.sent).endsWith(NO_MORE + "savepoint concordat_2");
    }

    @Test
    void rollbackAlsoEndsReadOnlyMode() throws SQLException {
        BranchScope call = HeldBench.call("2");
        begin(call, true).rollBack();
        call.endStays(HeldEnlistment.End.KEPT);

        begin(HeldBench.call("3"), false).commit();

        assertThat(bench.sent).endsWith("rollback to savepoint concordat_1", "give back", "savepoint concordat_2");
    }
}
