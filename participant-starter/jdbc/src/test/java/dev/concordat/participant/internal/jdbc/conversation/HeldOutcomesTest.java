package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

/** Tests how callers and callbacks are notified about work that stays in a held transaction. */
class HeldOutcomesTest {

    private final ConversationFixture fixture = new ConversationFixture(1);

    HeldOutcomesTest() throws SQLException {}

    @AfterEach
    void close() {
        fixture.held.close();
    }

    private HeldWork keep(BranchScope scope) throws SQLException {
        HeldWork work = fixture.begin(scope);
        work.commit();
        scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        return work;
    }

    @Test
    void callerLearnsWhichInstanceHoldsTheTransaction() throws SQLException {
        BranchScope call = ConversationFixture.call("1");

        keep(call);

        assertThat(call.branches().sealAndReport().branches()).singleElement().satisfies(entry -> {
            assertThat(entry.branch()).hasToString("1");
            assertThat(entry.instance()).isEqualTo("i-1");
        });
    }

    @Test
    void callbacksAreKeptUntilTheOutcomeIsKnown() throws SQLException {
        HeldWork work = keep(ConversationFixture.call("1"));

        verify(fixture.held.callbacks()).defer(work.key());
    }

    @Test
    void callbacksOfAnUndoneCallAreDiscarded() throws SQLException {
        HeldWork first = keep(ConversationFixture.call("1"));
        BranchScope undone = ConversationFixture.call("2");
        fixture.begin(undone).commit();
        undone.enlistments().endAll(HeldEnlistment.Outcome.UNDONE);
        fixture.held.vote(first.key());

        fixture.held.fireCallbacks(first.key(), true);

        assertThat(fixture.fired).containsExactly("2 false", "1 true");
    }

    @Test
    void voteUsesTheRemainingTime() throws SQLException {
        HeldWork work = keep(ConversationFixture.call("1"));
        ArgumentCaptor<Duration> left = ArgumentCaptor.captor();

        fixture.held.vote(work.key());

        verify(work.transaction()).vote(any(), left.capture());
        assertThat(left.getValue()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(20));
    }

    /** The caller of the nested call relies on its work. */
    @Test
    void undoingANestedCallPreventsANewTransaction() throws SQLException {
        BranchScope outer = ConversationFixture.call("1");
        fixture.begin(outer).commit();
        keep(ConversationFixture.call("1.1"));

        outer.enlistments().endAll(HeldEnlistment.Outcome.UNDONE);

        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2"))).hasMessageContaining("was rolled back");
    }

    @Test
    void undoingOnlyOwnWorkAllowsANewTransaction() throws SQLException {
        BranchScope first = ConversationFixture.initiator();
        fixture.begin(first).commit();

        first.enlistments().endAll(HeldEnlistment.Outcome.UNDONE);

        assertThat(fixture.begin(ConversationFixture.call("2")).savepoint()).isNull();
    }
}
