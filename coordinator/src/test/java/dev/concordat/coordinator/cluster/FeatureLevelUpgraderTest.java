package dev.concordat.coordinator.cluster;

import static dev.concordat.coordinator.log.FeatureLevels.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FeatureLevelUpgraderTest {

    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    @Test
    void raisesToTheFloorWithoutAnAbsentMember() {
        assertThat(nextRaise(1, node("n1", FLOOR + 1), node("n2", FLOOR + 1)))
                .isEqualTo(new Command.RaiseLevel(FLOOR, List.of("n1", "n2")));
    }

    @Test
    void addedMemberThatHasNeverRunCountsAsAbsent() {
        assertThat(nextRaise(7, node("n1", FLOOR), ClusterNode.unannounced("n2", "http://n2", 7)))
                .isEqualTo(new Command.RaiseLevel(FLOOR, List.of("n1")));
    }

    @Test
    void memberThatHasAnnouncedALowerLevelHoldsTheFloorBack() {
        assertThat(nextRaise(1, node("n1", FLOOR), node("n2", FLOOR - 1))).isNull();
    }

    @Test
    void formerMemberHoldsNothingBack() {
        assertThat(nextRaise(7, node("n1", FLOOR), node("n0", 7)))
                .isEqualTo(new Command.RaiseLevel(FLOOR, List.of("n1")));
    }

    @Test
    void raisesNothingBeforeTheFirstAnnouncement() {
        assertThat(nextRaise(1)).isNull();
    }

    @Test
    void raisesAboveTheFloorOnlyWithEveryMember() {
        int next = FLOOR + 1;

        assertThat(nextRaise(FLOOR, node("n1", next), node("n2", next))).isNull();
        assertThat(nextRaise(FLOOR, node("n1", next), node("n2", next), node("n3", next)))
                .isEqualTo(new Command.RaiseLevel(next, MEMBERS));
    }

    private static Command.@Nullable RaiseLevel nextRaise(int activeLevel, ClusterNode... nodes) {
        return FeatureLevelUpgrader.nextRaise(ClusterNodes.of(activeLevel, List.of(nodes)), MEMBERS);
    }

    private static ClusterNode node(String name, int level) {
        return new ClusterNode(name, "http://" + name, level, "1.0");
    }
}
