package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CombinedOutcomesTest {

    private static final Optional<RollbackOutcome> DONE = Optional.of(RollbackOutcome.done());
    private static final Optional<RollbackOutcome> RETRY = Optional.of(RollbackOutcome.retry("busy"));
    private static final Optional<VoteOutcome> YES = Optional.of(VoteOutcome.prepared());
    private static final Optional<VoteOutcome> NO = Optional.of(VoteOutcome.refused("aborted"));

    @Test
    void anAbortIsDoneWhenItIsDoneEverywhere() {
        assertThat(CombinedOutcomes.rollback(List.of(DONE, DONE))).isEqualTo(DONE.get());
        assertThat(CombinedOutcomes.rollback(List.of(RETRY, DONE))).isEqualTo(RETRY.get());
        assertThat(CombinedOutcomes.rollback(List.of(DONE, RETRY))).isEqualTo(RETRY.get());
        assertThat(CombinedOutcomes.rollback(List.of(DONE, Optional.empty())).result())
                .isEqualTo(AbortResult.RETRY);
    }

    @Test
    void oneVoteSufficesAndRefusalNeedsAllDatabasesToRespond() {
        assertThat(CombinedOutcomes.vote(List.of(NO, YES, Optional.empty()))).isEqualTo(YES.get());
        assertThat(CombinedOutcomes.vote(List.of(NO, NO)).vote()).isEqualTo(Vote.REFUSED);
        assertThatIllegalStateException().isThrownBy(() -> CombinedOutcomes.vote(List.of(NO, Optional.empty())));
    }
}
