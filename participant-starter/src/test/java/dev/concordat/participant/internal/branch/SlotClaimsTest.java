package dev.concordat.participant.internal.branch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlotClaimsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration USUALLY = Duration.ofSeconds(30);

    private long now = 1;
    private final SlotClaims claims = new SlotClaims(2, PATIENCE);

    private static String gid(String participant, int number) {
        return "concordat:c:T:" + number + ":" + participant + ":30000";
    }

    private static List<String> of(String participant, int count) {
        return IntStream.range(0, count).mapToObj(i -> gid(participant, i)).toList();
    }

    private void look(int slots, List<String> gids) {
        assertThat(claims.lookBegins()).isTrue();
        claims.looked(slots, gids);
    }

    /** Begins as many branches as are admitted, and returns their number. */
    private int begin(int before) {
        int begun = 0;
        while (claims.mayBegin(before) && begun < 1_000) {
            claims.begins();
            begun++;
        }
        return begun;
    }

    private void prepare(String gid) {
        claims.begins();
        claims.prepares(gid);
        claims.isPrepared(gid, now);
    }

    @Test
    void admitsBranchesBeforeTheFirstCheck() {
        assertThat(begin(0)).isEqualTo(1_000);
    }

    @Test
    void aServerWithoutSlotsAdmitsNothing() {
        look(0, List.of());
        assertThat(claims.mayBegin(9)).isFalse();
    }

    @Test
    void laterBranchesGetSlotsThatFirstBranchesDoNot() {
        look(64, List.of());
        assertThat(begin(0)).isEqualTo(64 - 2 - 16);
        assertThat(begin(1)).isEqualTo(16 - 4);
        assertThat(begin(2)).isEqualTo(4 - 1);
        assertThat(begin(9)).isEqualTo(1);
        assertThat(claims.mayBegin(9)).isFalse();
    }

    @Test
    void slotsHeldByOthersAreNotClaimed() {
        look(64, of("other", 10));
        assertThat(begin(0)).isEqualTo(64 - 2 - 16 - 10);
    }

    /** Otherwise a service that starts while another one holds all slots would never get one that becomes free. */
    @Test
    void lateServiceGetsAnEqualShareAsTheOtherYields() {
        int room = 64 - 2 - 16;
        List<String> own = new ArrayList<>();
        List<Integer> held = new ArrayList<>();
        while (held.size() < 4) {
            // The other service leaves the slots that it sees prepared alone, as in slotsHeldByOthersAreNotClaimed.
            look(
                    64,
                    Stream.concat(own.stream(), of("other", room - own.size()).stream())
                            .toList());
            while (claims.mayBegin(0)) {
                own.add(gid("own", own.size()));
                prepare(own.get(own.size() - 1));
            }
            held.add(own.size());
        }
        assertThat(held).containsExactly(8, 16, room / 2, room / 2);
    }

    @Test
    void laterBranchesGetSlotsEvenIfOthersDoNotYield() {
        look(64, of("other", 64 - 2 - 16));
        assertThat(begin(0)).isEqualTo(16 / 2);
        assertThat(begin(1)).isPositive();
    }

    @Test
    void firstBranchesGetHalfOfTheRestIfOthersHoldNearlyAll() {
        look(200, of("in-doubt", 180));
        assertThat(begin(0)).isEqualTo((200 - 2 - 180) / 2);
    }

    /**
     * Six instances, each of which finishes branches that any of them prepared: the equal share is a sixth, not a half
     * each.
     */
    @Test
    void instancesOfOneServiceShareByTheirNumber() {
        look(64, List.of());
        for (int i = 0; i < 10; i++) {
            prepare(gid("own", i));
            claims.ended(gid("own", i), true, now);
            of("own", 5).forEach(gid -> claims.ended("another's " + gid, true, now));
        }
        look(64, of("own", 40));
        assertThat(begin(0)).isEqualTo((64 - 2 - 16) / 6);
    }

    @Test
    void eachServiceMayTryOneSlotIfServicesOutnumberSlots() {
        look(4, IntStream.range(0, 4).mapToObj(i -> gid("s" + i, i)).toList());
        claims.ended(gid("s1", 1), true, now);
        assertThat(begin(0)).isEqualTo(1);
    }

    @Test
    void finishedBranchFreesItsSlotImmediately() {
        look(4, List.of());
        prepare("a");
        prepare("b");
        assertThat(claims.mayBegin(9)).isFalse();

        claims.ended("a", true, now);
        assertThat(claims.mayBegin(9)).isTrue();

        claims.begins();
        assertThat(claims.mayBegin(9)).isFalse();
        claims.endsUnprepared();
        assertThat(claims.mayBegin(9)).isTrue();
    }

    @Test
    void prepareThatFindsNoSlotOverridesTheLastCheck() {
        look(64, List.of());
        prepare("a");
        claims.begins();
        claims.prepares("b");
        claims.foundNone("b");
        claims.endsUnprepared();

        assertThat(claims.mayBegin(9)).isFalse();

        claims.ended("a", true, now);
        assertThat(claims.mayBegin(9)).as("a slot is free again").isTrue();
        claims.begins();
        claims.prepares("c");
        claims.foundNone("c");
        claims.endsUnprepared();
        look(64, of("other", 1));
        assertThat(begin(0)).as("others may come back").isEqualTo((64 - 2 - 16) / 2);
    }

    @Test
    void ownBranchesAreNotCountedTwice() {
        look(64, List.of());
        claims.begins();
        claims.prepares("under way");
        prepare("prepared");
        assertThat(claims.lookBegins()).isTrue();
        prepare("too young to be seen");
        claims.ended("prepared", true, now);
        claims.looked(64, List.of("under way", "prepared"));

        assertThat(begin(0)).isEqualTo(64 - 2 - 16 - 2);
    }

    @Test
    void branchFinishedByAnotherInstanceIsForgotten() {
        look(64, List.of());
        prepare("a");
        look(64, List.of());
        assertThat(begin(0)).isEqualTo(64 - 2 - 16);
    }

    @Test
    void decisionMayArriveBeforeThePrepareResponse() {
        look(64, List.of());
        claims.begins();
        claims.prepares("a");
        claims.ended("a", true, now);
        claims.isPrepared("a", now);
        assertThat(begin(0)).isEqualTo(64 - 2 - 16);
    }

    @Test
    void serverIsQuietWhileNoSlotIsHeld() {
        assertThat(claims.isQuiet()).as("before the first look").isFalse();
        look(64, List.of());
        assertThat(claims.isQuiet()).as("nothing is there").isTrue();

        claims.begins();
        assertThat(claims.isQuiet()).as("a branch works").isFalse();
        claims.endsUnprepared();
        prepare(gid("self", 1));
        assertThat(claims.isQuiet()).as("it is prepared").isFalse();
        claims.ended(gid("self", 1), true, now);
        assertThat(claims.isQuiet()).as("it has ended").isTrue();

        look(64, of("other", 1));
        assertThat(claims.isQuiet()).as("somebody else is there").isFalse();
    }

    @Test
    void onlyOneCheckRunsAtATime() {
        assertThat(claims.lookBegins()).isTrue();
        assertThat(claims.lookBegins()).isFalse();
        claims.lookFailed();
        assertThat(claims.lookBegins()).isTrue();
    }

    /** Prepares one branch and commits it after {@code taken}. */
    private void commit(Duration taken) {
        prepare("committed");
        now += taken.toNanos();
        claims.ended("committed", true, now);
    }

    @Test
    void decisionTimeoutShrinksWhileSlotsAreLow() {
        look(4, List.of());
        commit(Duration.ofMillis(20));
        assertThat(claims.timeout(USUALLY)).isEqualTo(USUALLY);
        begin(9);
        assertThat(claims.timeout(USUALLY)).isEqualTo(PATIENCE);
        assertThat(claims.timeout(Duration.ofSeconds(1))).isEqualTo(Duration.ofSeconds(1));

        look(4, List.of());
        assertThat(claims.isShort()).as("a moment ago somebody was refused").isTrue();
        look(4, List.of());
        assertThat(claims.timeout(USUALLY)).isEqualTo(USUALLY);
    }

    @Test
    void slowCommitsExtendTheDecisionTimeout() {
        look(4, List.of());
        begin(9);
        commit(Duration.ofSeconds(3));
        assertThat(claims.timeout(USUALLY)).isEqualTo(Duration.ofSeconds(12));
        commit(Duration.ofSeconds(20));
        assertThat(claims.timeout(USUALLY)).isEqualTo(USUALLY);
    }

    /** Prepares one branch and aborts it because no decision arrived within {@code taken}. */
    private void lose(Duration taken) {
        prepare("lost");
        now += taken.toNanos();
        claims.ended("lost", false, now);
    }

    /**
     * Otherwise a service whose commits all take longer than the timeout would never see one again, and so never adapt.
     */
    @Test
    void decisionTimeoutGrowsWithEachExpiryUntilTheNextCommit() {
        look(4, List.of());
        begin(9);
        assertThat(claims.timeout(USUALLY)).isEqualTo(PATIENCE);
        lose(Duration.ofSeconds(6));
        assertThat(claims.timeout(USUALLY)).isEqualTo(Duration.ofSeconds(12));
        lose(Duration.ofSeconds(1));
        assertThat(claims.timeout(USUALLY)).isEqualTo(Duration.ofSeconds(12));
        lose(Duration.ofSeconds(16));
        assertThat(claims.timeout(USUALLY)).isEqualTo(USUALLY);

        commit(Duration.ofMillis(20));
        assertThat(claims.timeout(USUALLY)).isEqualTo(PATIENCE);
        lose(Duration.ofSeconds(6));
        assertThat(claims.timeout(USUALLY)).isEqualTo(Duration.ofSeconds(12));
    }
}
