package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the standbys among a service's databases, so that they participate once they are promoted. Not thread-safe. */
final class PromotionMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(PromotionMonitor.class);

    /** Between polls of a replica, which is rarely promoted and may be down, and between reconnects to other standbys. */
    static final Duration SLOW_POLL_INTERVAL = Duration.ofSeconds(10);

    private final Databases databases;
    private final LongSupplier nanos;
    private long lastSlowPoll;

    /** {@code nanos} is a monotonic clock. */
    PromotionMonitor(Databases databases, LongSupplier nanos) {
        this.databases = databases;
        this.nanos = nanos;
        this.lastSlowPoll = nanos.getAsLong();
    }

    /** Logs that this database cannot participate yet, unless it is a replica of one that does. */
    void warnAbout(ParticipatingDatabase standby) {
        if (!databases.isReplica(standby)) {
            LOG.warn(
                    "The DataSource connects to a standby. Branches are refused"
                            + " there until it is promoted, dataSource={}, remedy={}",
                    standby.source(),
                    "point the URL at the primary (targetServerType=primary), or, if the"
                            + " DataSource only reads, list it in"
                            + " concordat.participant.excluded-data-sources, which gives up atomicity"
                            + " for any writes through it. With several hosts in the URL, a server that has a"
                            + " replication channel counts as a standby even if it is writable");
        }
    }

    void poll(List<ParticipatingDatabase> standbys) {
        boolean slowPollDue = nanos.getAsLong() - lastSlowPoll >= SLOW_POLL_INTERVAL.toNanos();
        for (ParticipatingDatabase standby : standbys) {
            boolean replica = databases.isReplica(standby);
            if (slowPollDue && !replica) {
                // The URL may lead to the primary by now, while pooled connections stay on the standby.
                standby.reconnect();
            }
            if ((slowPollDue || !replica) && standby.refresh() && !standby.isStandby()) {
                LOG.info("The DataSource now connects to a primary, dataSource={}", standby.source());
            }
        }
        if (slowPollDue) {
            lastSlowPoll = nanos.getAsLong();
        }
    }
}
