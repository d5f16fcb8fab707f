package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests work that is declared read-only in a held transaction where other work writes. */
@Timeout(60)
class HeldReadOnlyWorkTest {

    private static final String READER = "savepoint concordat_1; set transaction read only";
    private static final String NO_MORE = "release savepoint concordat_1; savepoint concordat_1; ";

    private final ConversationFixture fixture = new ConversationFixture(1);

    HeldReadOnlyWorkTest() throws SQLException {}

    @BeforeEach
    void givenOpenTransaction() throws SQLException {
        BranchScope first = ConversationFixture.call("1");
        fixture.begin(first).commit();
        first.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        fixture.sent.clear();
    }

    @AfterEach
    void close() {
        fixture.held.close();
    }

    private HeldWork begin(BranchScope scope, boolean readOnly) throws SQLException {
        when(fixture.current().isReadOnly()).thenReturn(readOnly);
        return fixture.begin(scope);
    }

    @Test
    void serverRejectsWritesUntilTheReadOnlyWorkEnds() throws SQLException {
        HeldWork reader = begin(ConversationFixture.call("2"), true);
        assertThat(fixture.sent).endsWith(READER);

        reader.commit();

        assertThat(fixture.sent).endsWith(NO_MORE);
    }

    @Test
    void nestedCallMayWrite() throws SQLException {
        begin(ConversationFixture.initiator(), true);

        begin(ConversationFixture.call("2"), false);

        assertThat(fixture.sent).endsWith(NO_MORE + "savepoint concordat_2");
    }

    @Test
    void rollbackAlsoEndsReadOnlyMode() throws SQLException {
        BranchScope call = ConversationFixture.call("2");
        begin(call, true).rollBack();
        call.enlistments().endAll(HeldEnlistment.Outcome.KEPT);

        begin(ConversationFixture.call("3"), false).commit();

        assertThat(fixture.sent)
                .endsWith(
                        "rollback to savepoint concordat_1",
                        "give back",
                        "release savepoint concordat_1; savepoint concordat_1");
    }
}
