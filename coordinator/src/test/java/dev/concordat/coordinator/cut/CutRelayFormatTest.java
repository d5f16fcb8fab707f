package dev.concordat.coordinator.cut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.coordinator.log.LeaderRelay;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.runtime.AppliedFeed;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class CutRelayFormatTest {

    @Test
    void followerSendsTheReleasedBytesAndIgnoresUnknownFields() throws Exception {
        LeaderRelay leader = mock();
        when(leader.send(eq("#cuts {\"@type\":\"open\",\"id\":\"g\"}".getBytes(StandardCharsets.UTF_8)), any()))
                .thenReturn("{\"failure\":\"busy\",\"later\":1}".getBytes(StandardCharsets.UTF_8));

        var follower = new CutConfiguration().cutRelay(mock(), new SharedRelay(leader), new AppliedFeed());

        assertThat(follower.send(new CutCall.OpenGate("g", null))).contains(CutCall.Response.failed("busy"));
    }
}
