package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a conversation that outlasts the drain ends for a transient reason. */
class HeldShutdownTest {

    private final ConversationFixture fixture = new ConversationFixture(1);

    HeldShutdownTest() throws SQLException {}

    @Test
    void calleeGivesNoVoteAndRejectsLaterCallsAsOverloaded() throws SQLException {
        BranchScope call = ConversationFixture.call("1");
        HeldWork work = fixture.begin(call);
        work.commit();
        call.enlistments().endAll(HeldEnlistment.Outcome.KEPT);

        fixture.held.drain(Duration.ZERO);

        assertThatThrownBy(() -> fixture.held.vote(work.key())).hasMessageContaining("no vote");
        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2")))
                .isInstanceOfSatisfying(
                        BranchRefusedException.class,
                        refused -> assertThat(refused.isOverload()).isTrue());
    }

    @Test
    void runningWorkFailsAsOverloaded() throws SQLException {
        HeldWork work = fixture.begin(ConversationFixture.call("1"));

        fixture.held.drain(Duration.ZERO);

        assertThatThrownBy(work::commit)
                .isInstanceOfSatisfying(
                        BranchRefusedException.class,
                        refused -> assertThat(refused.isOverload()).isTrue());
    }

    @Test
    void initiatorAbortsAsUnreachable() throws SQLException {
        BranchScope initiator = ConversationFixture.initiator();
        fixture.begin(initiator).commit();

        fixture.held.drain(Duration.ZERO);

        assertThat(initiator.enlistments().prepareAll()).hasSize(1);
        assertThat(initiator.branches().rollbackCause().map(AbortCause::reason)).hasValue("participant-unreachable");
    }
}
