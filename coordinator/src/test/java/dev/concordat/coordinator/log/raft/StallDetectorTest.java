package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.raft.StallDetector.Progress;
import dev.concordat.coordinator.log.raft.StallDetector.Sample;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    private final StallDetector policy = new StallDetector();

    @Test
    void anIdleLogIsNotStuck() {
        assertThat(after(100, i -> open(7, 7, 7, 7))).isInstanceOf(Progress.Moving.class);
    }

    @Test
    void entriesThatDoNotReachTheDiskAreSuspectAndThenStuck() {
        assertThat(after(StallDetector.CHECKS_UNTIL_STUCK, i -> open(9, 7, 7, 7)))
                .isInstanceOf(Progress.Suspect.class);
        assertThat(policy.evaluate(open(9, 7, 7, 7)))
                .isEqualTo(
                        new Progress.Stuck("entries 8 to 9 have not reached the disk for 10 checks, a second apart"));
    }

    @Test
    void truncationThatDoesNotReachTheDiskIsStuck() {
        assertThat(after(StallDetector.CHECKS_UNTIL_STUCK + 1, i -> open(5, 9, 4, 4)))
                .isEqualTo(new Progress.Stuck(
                        "discarded entries 6 to 9 have not been removed from the disk for 10 checks, a second apart"));
    }

    @Test
    void logThatEndsBeforeItsSnapshotIsNotStuck() {
        assertThat(after(100, i -> open(5, 9, 9, 9))).isInstanceOf(Progress.Moving.class);
    }

    @Test
    void committedEntriesThatAreNotAppliedAreStuck() {
        assertThat(after(StallDetector.CHECKS_UNTIL_STUCK + 1, i -> open(9, 9, 9, 4)))
                .isEqualTo(new Progress.Stuck(
                        "entries 5 to 9 are committed and not applied for 10 checks, a second apart"));
    }

    @Test
    void entryThatIsAppliedSlowlyIsNotStuck() {
        for (int check = 0; check < 10 * StallDetector.CHECKS_UNTIL_STUCK; check++) {
            policy.recordAppliedCommands(check / 3);
            assertThat(policy.evaluate(open(9, 9, 9, 4))).isInstanceOf(Progress.Moving.class);
        }
        assertThat(after(StallDetector.CHECKS_UNTIL_STUCK, i -> open(9, 9, 9, 4)))
                .isInstanceOf(Progress.Stuck.class);
    }

    @Test
    void aDiskThatNeedsFiveSecondsForAFlushIsNotStuck() {
        assertThat(after(200, i -> open(i + 5, i / 5, i / 5, i / 5))).isNotInstanceOf(Progress.Stuck.class);
    }

    @Test
    void logThatProgressesAgainIsNoLongerSuspect() {
        after(StallDetector.CHECKS_UNTIL_STUCK, i -> open(9, 7, 7, 7));

        assertThat(policy.evaluate(open(9, 8, 7, 7))).isInstanceOf(Progress.Moving.class);
        assertThat(after(StallDetector.CHECKS_UNTIL_STUCK - 1, i -> open(9, 8, 7, 7)))
                .isInstanceOf(Progress.Suspect.class);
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
    void appendsThatKeepFailingAreStuckAlthoughTheLeaderBacksOff() {
        assertThat(after(2 * StallDetector.CHECKS_UNTIL_STUCK, i -> failed(i / 2 + 1, open(7, 7, 7, 7))))
                .isEqualTo(new Progress.Stuck("the leader's entries or snapshot could not be stored in 10 checks"));
    }

    @Test
    void oneFailedAppendIsNotStuck() {
        assertThat(after(100, i -> failed(1, open(7, 7, 7, 7)))).isInstanceOf(Progress.Moving.class);
    }

    @Test
    void failuresAreNotStuckWhileTheLogAdvancesOrASnapshotLoads() {
        assertThat(after(100, i -> failed(i, open(i / 2, i / 2, i / 2, i / 2)))).isInstanceOf(Progress.Moving.class);
        assertThat(after(100, i -> failed(i, new Sample(9, 9, 9, 4, true, true))))
                .isInstanceOf(Progress.Moving.class);
    }

    private Sample failed(long total, Sample sample) {
        policy.recordFailures(total);
        return sample;
    }

    @Test
    void unresponsiveLogIsStuck() {
        policy.evaluate(open(7, 7, 7, 7));

        assertThat(after(StallDetector.CHECKS_UNTIL_STUCK, i -> null))
                .isEqualTo(new Progress.Stuck("the log has not answered for 10 checks, a second apart"));
    }

    @Test
    void aLogThatClosedItselfIsStuck() {
        assertThat(after(StallDetector.CHECKS_UNTIL_STUCK, i -> new Sample(7, 7, 7, 7, false, false)))
                .isEqualTo(new Progress.Stuck("the log has closed itself"));
    }

    @Test
    void processPauseOfAnyLengthCountsAsOneCheck() {
        after(3, i -> open(9, 7, 7, 7));

        // The policy counts checks and has no clock that could jump, so it cannot see a process pause between two
        // checks.
        assertThat(policy.evaluate(null)).isInstanceOf(Progress.Moving.class);
    }

    private Progress after(int checks, IntFunction<@Nullable Sample> samples) {
        Progress verdict = new Progress.Moving();
        for (int i = 0; i < checks; i++) {
            verdict = policy.evaluate(samples.apply(i));
        }
        return verdict;
    }

    private static Sample open(long last, long flushed, long committed, long applied) {
        return new Sample(last, flushed, committed, applied, true, false);
    }
}
