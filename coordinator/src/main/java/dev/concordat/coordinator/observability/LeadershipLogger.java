package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.CoordinatorState;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Logs when this node gains or loses leadership. */
@Component
final class LeadershipLogger implements AppliedListener {

    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipLogger.class);

    private final ReplicatedLog log;
    private final AtomicBoolean isLeader = new AtomicBoolean();

    LeadershipLogger(ReplicatedLog log, AppliedFeed feed) {
        this.log = log;
        feed.subscribe(this);
    }

    @Override
    public void onLeaderReady(CoordinatorState state) {
        isLeader.set(true);
        LogStatus status = log.status();
        LOGGER.atInfo()
                .addKeyValue("node", status.node())
                .addKeyValue("term", status.term())
                .addKeyValue("index", status.indices().applied())
                .log("This node is now the leader");
    }

    @Override
    public void onNotLeader() {
        if (isLeader.getAndSet(false)) {
            LOGGER.atInfo().addKeyValue("node", log.status().node()).log("This node is no longer the leader");
        }
    }
}
