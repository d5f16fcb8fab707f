package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RegistrationRulesTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final String URL = "http://localhost:1";

    private static Command register(String instance, String url) {
        return new Command.Register(BANK, instance, url, TTL);
    }

    @Test
    void aNewInstanceIsUpUntilItsLeaseEndsByLogTime() {
        TestReplica replica = TestReplica.after(register("a", URL));
        assertThat(replica.effects()).containsExactly(new Effect.InstanceUp(BANK, URL));
        Instance instance = replica.state().directory().of(BANK).getFirst();

        assertThat(instance.isUp(replica.state().now())).isTrue();
        assertThat(instance.isUp(replica.advance(TTL).state().now())).isFalse();
    }

    @Test
    void renewalEmitsNoEffect() {
        TestReplica replica = TestReplica.after(register("a", URL), register("a", URL));

        assertThat(replica.effects()).isEmpty();
    }

    @Test
    void newUrlOrRegistrationAfterExpiryEmitsInstanceUp() {
        TestReplica moved = TestReplica.after(register("a", URL), register("a", "http://localhost:2"));
        TestReplica back = TestReplica.after(register("a", URL)).advance(TTL);
        back.apply(register("a", URL));

        assertThat(moved.effects()).containsExactly(new Effect.InstanceUp(BANK, "http://localhost:2"));
        assertThat(back.effects()).containsExactly(new Effect.InstanceUp(BANK, URL));
    }

    @Test
    void zeroLengthLeaseEmitsNoInstanceUp() {
        assertThat(TestReplica.after(new Command.Register(BANK, "a", URL, Duration.ZERO))
                        .effects())
                .isEmpty();
    }

    @Test
    void leavingRemovesTheInstanceAndTheEmptyParticipant() {
        TestReplica replica = TestReplica.after(
                register("a", URL), new Command.Deregister(BANK, "b"), new Command.Deregister(BANK, "a"));

        assertThat(replica.state().directory().instances()).isEmpty();
    }

    @Test
    void aDirectoryFullOfLiveInstancesRejectsNewOnesButRenewsTheKnown() {
        TestReplica replica = new TestReplica();
        for (int i = 0; i < InstanceDirectory.MAX_INSTANCES; i++) {
            replica.apply(register("i" + i, URL));
        }

        assertThat(replica.reject(register("more", URL))).isEqualTo(new Rejection.DirectoryFull());
        assertThat(replica.apply(register("i0", URL))).isInstanceOf(Reply.Leased.class);
    }

    @Test
    void oldestExpiredLeaseMakesRoomOnlyFromItsFeatureLevelOn() {
        TestReplica replica = TestReplica.after(register("oldest", URL)).advance(Duration.ofSeconds(1));
        for (int i = 1; i < InstanceDirectory.MAX_INSTANCES; i++) {
            replica.apply(register("i" + i, URL));
        }
        assertThat(replica.advance(TTL).reject(register("more", URL))).isEqualTo(new Rejection.DirectoryFull());

        replica.apply(new Command.AnnounceNode(new ClusterNode("n1", URL, RegistrationRules.EVICTION_LEVEL, "test")));
        replica.apply(new Command.RaiseLevel(RegistrationRules.EVICTION_LEVEL, List.of("n1")));

        assertThat(replica.apply(register("more", URL))).isInstanceOf(Reply.Leased.class);
        assertThat(replica.state().directory().of(BANK))
                .hasSize(InstanceDirectory.MAX_INSTANCES)
                .noneMatch(instance -> instance.instance().equals("oldest"));
    }

    @Test
    void fullDirectoryEvictsDeadParticipants() {
        List<Instance> dead = new ArrayList<>();
        for (int i = 0; i < InstanceDirectory.MAX_PARTICIPANTS; i++) {
            dead.add(new Instance(new ParticipantName("p" + i), "a", URL, LogTime.ZERO, null, List.of()));
        }
        CoordinatorState full = CoordinatorState.restore(
                Policy.DEFAULT,
                LogTime.ZERO,
                LogTime.ZERO,
                LogTime.ZERO,
                ClusterNodes.NONE,
                List.of(),
                List.of(),
                dead,
                Map.of());

        Reply early = Protocol.apply(full, register("a", URL), LogTime.ZERO).reply();
        Transition later = Protocol.apply(full, register("a", URL), TransactionFixtures.START);

        assertThat(early).isEqualTo(new Reply.Rejected(new Rejection.DirectoryFull()));
        assertThat(later.reply()).isInstanceOf(Reply.Leased.class);
        assertThat(later.state().directory().instances()).hasSize(1);
    }
}
