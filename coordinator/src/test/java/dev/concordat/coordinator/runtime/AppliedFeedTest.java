package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedFeedTest {

    private final AppliedFeed feed = new AppliedFeed();
    private final List<String> received = new ArrayList<>();

    private final AppliedListener listener = new AppliedListener() {
        @Override
        public void onApplied(List<Effect> effects, CoordinatorState after) {
            received.add("applied");
        }

        @Override
        public void onLeaderReady(CoordinatorState state) {
            received.add("leading");
        }

        @Override
        public void onNotLeader() {
            received.add("not leading");
        }
    };

    @Test
    void listenerAddedAfterTheElectionIsNotified() {
        feed.onLeaderReady(3);
        feed.subscribe(listener);

        assertThat(received).containsExactly("leading");
    }

    @Test
    void listenerAddedAfterLeadershipWasLostIsNotNotified() {
        feed.onLeaderReady(3);
        feed.onNotLeader();
        feed.subscribe(listener);

        assertThat(received).isEmpty();
    }

    @Test
    void forwardsAllEventsInOrder() {
        feed.subscribe(listener);
        feed.onLeaderReady(1);
        feed.onApplied(7, List.of(), CoordinatorState.empty());
        feed.onNotLeader();

        assertThat(received).containsExactly("leading", "applied", "not leading");
    }
}
