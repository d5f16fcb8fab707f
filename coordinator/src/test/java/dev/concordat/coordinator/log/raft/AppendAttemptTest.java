package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.junit.jupiter.api.Test;

/** Tests that an append with an unknown outcome is never reported as refused. */
class AppendAttemptTest {

    private static final RaftGroupMemberId MEMBER =
            RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.randomId());

    @Test
    void notLeaderIsUnknownWhenTheEntryMayBeInTheLog() {
        assertThat(of(new NotLeaderException(MEMBER, null, List.of()), true)).isInstanceOf(AppendAttempt.Unknown.class);
    }

    @Test
    void notLeaderIsRefusedWhenTheEntryNeverReachedTheLog() {
        assertThat(of(new NotLeaderException(MEMBER, null, List.of()), false))
                .isInstanceOf(AppendAttempt.Refused.class);
    }

    @Test
    void overloadIsUnknownWhenTheEntryMayBeInTheLog() {
        assertThat(of(new ResourceUnavailableException("full"), true)).isInstanceOf(AppendAttempt.Unknown.class);
        assertThat(of(new ResourceUnavailableException("full"), false)).isInstanceOf(AppendAttempt.Refused.class);
    }

    @Test
    void aLeaderThatIsNotReadyRefusesInAnyCase() {
        assertThat(of(new LeaderNotReadyException(MEMBER), true)).isInstanceOf(AppendAttempt.Refused.class);
        assertThat(of(new LeaderSteppingDownException("n1"), true)).isInstanceOf(AppendAttempt.Refused.class);
    }

    @Test
    void anyOtherFailureIsUnknown() {
        assertThat(of(new RaftException("?"), true)).isInstanceOf(AppendAttempt.Unknown.class);
        assertThat(of(new RaftException("?"), false)).isInstanceOf(AppendAttempt.Unknown.class);
    }

    @Test
    void replyIsClassifiedLikeAnException() {
        RaftClientReply.Builder reply = RaftClientReply.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(MEMBER)
                .setCallId(1);

        assertThat(AppendAttempt.of(reply.setSuccess().build(), true)).isInstanceOf(AppendAttempt.Succeeded.class);
        assertThat(AppendAttempt.of(
                        reply.setSuccess(false)
                                .setException(new NotLeaderException(MEMBER, null, List.of()))
                                .build(),
                        true))
                .isInstanceOf(AppendAttempt.Unknown.class);
    }

    private static AppendAttempt of(RaftException e, boolean reachedLog) {
        return AppendAttempt.of(e, reachedLog);
    }
}
