package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.verify;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

/** Tests how callers and callbacks are notified about work that stays in a held transaction. */
class HeldOutcomesTest {

    private final HeldBench bench = new HeldBench(1);

    HeldOutcomesTest() throws SQLException {}

    @AfterEach
    void close() {
        bench.held.close();
    }

    private HeldWork keep(BranchScope scope) throws SQLException {
        HeldWork work = bench.begin(scope);
        work.commit();
        scope.endStays(HeldEnlistment.End.KEPT);
        return work;
    }

    @Test
    void callerLearnsWhichInstanceHoldsTheTransaction() throws SQLException {
        BranchScope call = HeldBench.call("1");

        keep(call);

        assertThat(call.branches().report().branches()).singleElement().satisfies(entry -> {
            assertThat(entry.branch()).hasToString("1");
            assertThat(entry.instance()).isEqualTo("i-1");
        });
    }

    @Test
    void callbacksAreKeptUntilTheOutcomeIsKnown() throws SQLException {
        HeldWork work = keep(HeldBench.call("1"));

        verify(bench.held.callbacks()).defer(work.key());
    }

    @Test
    void callbacksOfAnUndoneCallAreDiscarded() throws SQLException {
        HeldWork first = keep(HeldBench.call("1"));
        BranchScope undone = HeldBench.call("2");
        bench.begin(undone).commit();
        undone.endStays(HeldEnlistment.End.UNDONE);
        bench.held.vote(first.key());

        bench.held.fire(first.key(), true);

        assertThat(bench.fired).containsExactly("2 false", "1 true");
    }

    @Test
    void voteUsesTheRemainingTime() throws SQLException {
        HeldWork work = keep(HeldBench.call("1"));
        ArgumentCaptor<Duration> left = ArgumentCaptor.captor();

        bench.held.vote(work.key());

        verify(work.transaction()).end(any(), left.capture());
        assertThat(left.getValue()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(20));
    }

    /** The caller of the nested call relies on its work. */
    @Test
    void undoingANestedCallPreventsANewTransaction() throws SQLException {
        BranchScope outer = HeldBench.call("1");
        bench.begin(outer).commit();
        keep(HeldBench.call("1.1"));

        outer.endStays(HeldEnlistment.End.UNDONE);

        assertThatThrownBy(() -> bench.begin(HeldBench.call("2"))).hasMessageContaining("was rolled back");
    }

    @Test
    void undoingOnlyOwnWorkAllowsANewTransaction() throws SQLException {
        BranchScope first = HeldBench.initiator();
        bench.begin(first).commit();

        first.endStays(HeldEnlistment.End.UNDONE);

        assertThat(bench.begin(HeldBench.call("2")).savepoint()).isNull();
    }
}
