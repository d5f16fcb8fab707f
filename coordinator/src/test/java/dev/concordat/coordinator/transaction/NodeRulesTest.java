package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodeRulesTest {

    private final TestReplica replica = TestReplica.after(announce("n1", 2), announce("n2", 1));

    private static Command announce(String node, int level) {
        return new Command.AnnounceNode(new ClusterNode(node, "http://" + node, level, "1.0"));
    }

    private static Command raise(int level, String... members) {
        return new Command.RaiseLevel(level, List.of(members));
    }

    private int level() {
        return replica.state().nodes().level();
    }

    @Test
    void anAnnouncedNodeIsKnownUntilItIsForgotten() {
        assertThat(replica.state().nodes().find("n1")).isEqualTo(new ClusterNode("n1", "http://n1", 2, "1.0"));

        replica.apply(new Command.ForgetNode("n1"));

        assertThat(replica.state().nodes().find("n1")).isNull();
    }

    @Test
    void theLevelRisesWhenEveryMemberSupportsIt() {
        replica.apply(announce("n2", 3));
        replica.apply(raise(2, "n1", "n2"));

        assertThat(level()).isEqualTo(2);
    }

    @Test
    void oneMemberThatDoesNotSupportItHoldsTheLevelBack() {
        replica.apply(raise(2, "n1", "n2"));

        assertThat(level()).isEqualTo(1);
    }

    @Test
    void oneUnannouncedMemberHoldsTheLevelBack() {
        replica.apply(raise(2, "n1", "n3"));

        assertThat(level()).isEqualTo(1);
    }

    @Test
    void withoutMembersNothingIsRaised() {
        replica.apply(raise(2));

        assertThat(level()).isEqualTo(1);
    }

    @Test
    void theLevelIsNeverLowered() {
        replica.apply(raise(2, "n1"));
        replica.apply(announce("n1", 1));
        replica.apply(raise(1, "n1"));

        assertThat(level()).isEqualTo(2);
    }

    @Test
    void moreNodesThanAClusterHasAreRejected() {
        for (int i = 0; i < ClusterNodes.MAX_NODES - 2; i++) {
            replica.apply(announce("x" + i, 1));
        }

        assertThat(replica.reject(announce("y", 1))).isInstanceOf(Rejection.DirectoryFull.class);
        assertThat(replica.apply(announce("n1", 3))).isInstanceOf(Reply.NoResult.class);
    }
}
