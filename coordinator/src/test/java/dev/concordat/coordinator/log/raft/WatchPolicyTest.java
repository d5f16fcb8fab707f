package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.raft.WatchPolicy.Progress;
import dev.concordat.coordinator.log.raft.WatchPolicy.Sample;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WatchPolicyTest {

    private final WatchPolicy policy = new WatchPolicy();

    @Test
    void anIdleLogIsNotStuck() {
        assertThat(after(100, i -> open(7, 7, 7, 7))).isInstanceOf(Progress.Moving.class);
    }

    @Test
    void entriesThatDoNotReachTheDiskAreSuspectAndThenStuck() {
        assertThat(after(WatchPolicy.PATIENCE, i -> open(9, 7, 7, 7))).isInstanceOf(Progress.Suspect.class);
        assertThat(policy.look(open(9, 7, 7, 7)))
                .isEqualTo(
                        new Progress.Stuck("entries 8 to 9 have not reached the disk for 10 checks, a second apart"));
    }

    @Test
    void committedEntriesThatAreNotAppliedAreStuck() {
        assertThat(after(WatchPolicy.PATIENCE + 1, i -> open(9, 9, 9, 4)))
                .isEqualTo(new Progress.Stuck(
                        "entries 5 to 9 are committed and not applied for 10 checks, a second apart"));
    }

    @Test
    void entryThatIsAppliedSlowlyIsNotStuck() {
        for (int check = 0; check < 10 * WatchPolicy.PATIENCE; check++) {
            policy.recordAppliedCommands(check / 3);
            assertThat(policy.look(open(9, 9, 9, 4))).isInstanceOf(Progress.Moving.class);
        }
        assertThat(after(WatchPolicy.PATIENCE, i -> open(9, 9, 9, 4))).isInstanceOf(Progress.Stuck.class);
    }

    @Test
    void aDiskThatNeedsFiveSecondsForAFlushIsNotStuck() {
        assertThat(after(200, i -> open(i + 5, i / 5, i / 5, i / 5))).isNotInstanceOf(Progress.Stuck.class);
    }

    @Test
    void logThatProgressesAgainIsNoLongerSuspect() {
        after(WatchPolicy.PATIENCE, i -> open(9, 7, 7, 7));

        assertThat(policy.look(open(9, 8, 7, 7))).isInstanceOf(Progress.Moving.class);
        assertThat(after(WatchPolicy.PATIENCE - 1, i -> open(9, 8, 7, 7))).isInstanceOf(Progress.Suspect.class);
    }

    @Test
    void entriesThatWaitForAMajorityAreNotThisNodesFault() {
        assertThat(after(100, i -> open(9, 9, 4, 4))).isInstanceOf(Progress.Moving.class);
    }

    @Test
    void loadingASnapshotMovesNoIndexAndIsNotStuck() {
        assertThat(after(100, i -> new Sample(9, 9, 9, 4, true, true))).isInstanceOf(Progress.Moving.class);
    }

    @Test
    void unresponsiveLogIsStuck() {
        policy.look(open(7, 7, 7, 7));

        assertThat(after(WatchPolicy.PATIENCE, i -> null))
                .isEqualTo(new Progress.Stuck("the log has not answered for 10 checks, a second apart"));
    }

    @Test
    void aLogThatClosedItselfIsStuck() {
        assertThat(after(WatchPolicy.PATIENCE, i -> new Sample(7, 7, 7, 7, false, false)))
                .isEqualTo(new Progress.Stuck("the log has closed itself"));
    }

    @Test
    void processPauseOfAnyLengthCountsAsOneCheck() {
        after(3, i -> open(9, 7, 7, 7));

        // The policy counts checks and has no clock that could jump, so it cannot see a process pause between two
        // checks.
        assertThat(policy.look(null)).isInstanceOf(Progress.Moving.class);
    }

    private Progress after(int looks, IntFunction<@Nullable Sample> samples) {
        Progress verdict = new Progress.Moving();
        for (int i = 0; i < looks; i++) {
            verdict = policy.look(samples.apply(i));
        }
        return verdict;
    }

    private static Sample open(long last, long flushed, long committed, long applied) {
        return new Sample(last, flushed, committed, applied, true, false);
    }
}
