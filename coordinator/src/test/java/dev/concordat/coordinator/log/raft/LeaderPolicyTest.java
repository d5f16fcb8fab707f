package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.raft.LeaderPolicy.Actions;
import dev.concordat.coordinator.log.raft.LeaderPolicy.Follower;
import dev.concordat.coordinator.log.raft.LeaderPolicy.Sample;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderPolicyTest {

    private static final Predicate<Actions> RECONNECTS =
            actions -> !actions.reconnect().isEmpty();
    private static final Predicate<Actions> ACTS =
            RECONNECTS.or(Actions::commitStalled).or(Actions::stepDown);

    @Test
    void leavesAnIdleClusterAlone() {
        assertThat(when(ACTS, i -> sample(7, 7, responding(7)))).isEmpty();
    }

    @Test
    void leavesSlowProgressAloneHoweverLargeTheBacklog() {
        int every = LeaderPolicy.STALL_SAMPLES;

        assertThat(when(ACTS, i -> sample(1_000L * i, i / every, responding(i / every))))
                .isEmpty();
    }

    @Test
    void doesNotCountIdleTimeAgainstTheNextEntry() {
        assertThat(when(ACTS, i -> sample(i < 37 ? 7 : 8, 7, responding(7)))).isEmpty();
    }

    @Test
    void reconnectsAgainAndAgainToAFollowerThatAcknowledgesNoEntry() {
        assertThat(when(RECONNECTS, i -> sample(8, 8, responding(7)))).startsWith(5, 10, 15);
    }

    @Test
    void reconnectsToASilentFollowerOfAnIdleCluster() {
        assertThat(when(RECONNECTS, i -> sample(7, 7, new Follower("n2", 7, false, false))))
                .startsWith(5, 10);
    }

    @Test
    void givesAFollowerThatComesBackTheFullTimeToAcknowledge() {
        assertThat(when(RECONNECTS, i -> sample(8, 8, new Follower("n2", 7, i > 4, false))))
                .startsWith(9);
    }

    @Test
    void reconnectsToAFollowerThatRespondsOnlyNowAndThenAndAcknowledgesNothing() {
        assertThat(when(RECONNECTS, i -> sample(8, 8, new Follower("n2", 7, i % 2 == 0, false))))
                .startsWith(10);
    }

    @Test
    void interruptsASnapshotOnlyAfterALongSilence() {
        assertThat(when(RECONNECTS, i -> sample(9, 9, new Follower("n2", -1, true, true))))
                .isEmpty();
        assertThat(when(RECONNECTS, i -> sample(9, 9, new Follower("n2", -1, false, true))))
                .containsExactly(30);
    }

    @Test
    void reportsAStalledCommitBeforeItStepsDown() {
        assertThat(when(Actions::commitStalled, i -> sample(8, 7, responding(7))))
                .startsWith(5);
        assertThat(when(Actions::stepDown, i -> sample(8, 7, responding(7)))).startsWith(15);
    }

    @Test
    void resetsItsCountsInEachTerm() {
        assertThat(when(ACTS, i -> new Sample(i / LeaderPolicy.STALL_SAMPLES, 8, 7, List.of(responding(7)))))
                .isEmpty();
    }

    @Test
    void neverDeposesTheLeaderOfAClusterOfOne() {
        assertThat(when(ACTS, i -> sample(8, 7))).isEmpty();
    }

    /** Returns the samples, out of 40, after which the decision is of the given kind. */
    private static List<Integer> when(Predicate<Actions> kind, IntFunction<Sample> samples) {
        LeaderPolicy policy = new LeaderPolicy();
        return IntStream.range(0, 40)
                .filter(i -> kind.test(policy.decide(samples.apply(i))))
                .boxed()
                .toList();
    }

    private static Sample sample(long last, long committed, Follower... followers) {
        return new Sample(1, last, committed, List.of(followers));
    }

    private static Follower responding(long acknowledged) {
        return new Follower("n2", acknowledged, true, false);
    }
}
