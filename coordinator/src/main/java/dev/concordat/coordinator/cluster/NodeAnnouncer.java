package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.IndeterminateException;
import dev.concordat.coordinator.runtime.OverloadedException;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.protocol.internal.BuildVersion;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Keeps this node announced to the cluster from when its web server listens until it stops, and keeps the cluster's
 * feature level at the highest that all members support.
 */
@Component
final class NodeAnnouncer implements DisposableBean {

    private static final Logger LOGGER = LoggerFactory.getLogger(NodeAnnouncer.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Shorter, because requests wait until the level has reached the floor. */
    private static final Duration PERIOD_BELOW_FLOOR = Duration.ofMillis(100);

    private final NodeAddress address;
    private final ReplicatedLog log;
    private final NodeUrls urls;
    private final LogStartRecorder logStart;
    private final FeatureLevelUpgrader levelUpgrader;
    private @Nullable Loop loop;

    NodeAnnouncer(
            NodeAddress address,
            ReplicatedLog log,
            NodeUrls urls,
            LogStartRecorder logStart,
            FeatureLevelUpgrader levelUpgrader) {
        this.logStart = logStart;
        this.address = address;
        this.log = log;
        this.urls = urls;
        this.levelUpgrader = levelUpgrader;
    }

    @EventListener
    void onWebServerStarted(WebServerInitializedEvent event) {
        if (event.getApplicationContext().getServerNamespace() == null && loop == null) {
            String url = address.urlAt(event.getWebServer().getPort());
            ClusterNode self = new ClusterNode(address.node(), url, FeatureLevels.supported(), BuildVersion.current());
            loop = Loop.start(Thread.ofVirtual().name("announce"), () -> announceOnce(self));
        }
    }

    /** Runs one iteration and then sleeps, whether or not it succeeded. */
    void announceOnce(ClusterNode self) throws InterruptedException {
        try {
            LogStatus status = log.status();
            List<String> members =
                    status.members().stream().map(LogStatus.Member::node).toList();
            // A non-member must not announce itself: it is not needed, and a removal may have deleted its entry.
            if (members.contains(self.node())) {
                // Before the announcement, because any member may then raise the level, after which the log decides.
                logStart.recordIfDue(self.node());
                urls.announce(self);
                levelUpgrader.raiseIfSupported();
            }
            if (status.ready()) {
                urls.forgetRemoved(members);
            }
        } catch (UnavailableException | OverloadedException | IndeterminateException e) {
            LOGGER.atDebug().setCause(e).log("This node has not announced itself to the cluster yet");
        }
        Thread.sleep(log.applied().nodes().level() < FeatureLevels.FLOOR ? PERIOD_BELOW_FLOOR : PERIOD);
    }

    @Override
    public void destroy() {
        if (loop != null) {
            loop.close();
        }
    }
}
