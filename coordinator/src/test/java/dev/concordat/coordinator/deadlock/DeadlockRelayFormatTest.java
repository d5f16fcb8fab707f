package dev.concordat.coordinator.deadlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.runtime.AppliedFeed;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadlockRelayFormatTest {

    @Test
    void followerSendsTheReleasedBytesAndIgnoresUnknownFields() throws Exception {
        LeaderRelay leader = mock();
        when(leader.send(eq("#deadlocks {\"report\":null}".getBytes(StandardCharsets.UTF_8)), any()))
                .thenReturn("{\"deadlocks\":[],\"receipt\":\"r\",\"later\":1}".getBytes(StandardCharsets.UTF_8));

        var follower = new DeadlockConfiguration().leaderDeadlocks(mock(), new SharedRelay(leader), new AppliedFeed());

        assertThat(follower.send(new RelayedRequest(null, null)))
                .contains(new DeadlockDetector.Findings(List.of(), "r"));
    }
}
