package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks with a linearizable read that this node can serve requests. The read appends nothing. It succeeds only if the
 * leader is reachable, has committed an entry of its term and has a majority, and this node has applied all committed
 * entries. It bypasses {@link LinearizableReader}, where client reads would have to wait for it.
 */
final class LeaderProbe {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderProbe.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final RaftServer.Division division;
    private final LeaderWait leaderWait;
    private final ClientId client = ClientId.randomId();

    LeaderProbe(RaftServer.Division division) {
        this.division = division;
        this.leaderWait = new LeaderWait(() -> division.getInfo().getLeaderId());
    }

    /** Blocks for some seconds at most. A leader sends nothing: Ratis makes it step down when it loses its majority. */
    boolean check() throws InterruptedException {
        try {
            if (division.getInfo().isLeader()) {
                return division.getInfo().isLeaderReady();
            }
            @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
            if (leader == null) {
                return false;
            }
            RaftClientRequest request = EntrySender.readRequest(client, division, TIMEOUT);
            return leaderWait
                    .await(division.getRaftServer().submitClientRequestAsync(request), leader, TIMEOUT)
                    .isSuccess();
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
            LOGGER.atDebug().setCause(e).log("The leader did not confirm a read");
            return false;
        }
    }
}
