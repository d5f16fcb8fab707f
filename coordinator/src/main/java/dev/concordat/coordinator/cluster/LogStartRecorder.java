package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.LogStart;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the {@link LogStart} of a new log. */
public final class LogStartRecorder {

    private static final Logger LOGGER = LoggerFactory.getLogger(LogStartRecorder.class);

    private final Coordinator coordinator;
    private final InstantSource clock;
    private final @Nullable Instant configured;

    /** Creates a recorder of the present time, or else of {@code configured}. */
    public LogStartRecorder(Coordinator coordinator, InstantSource clock, @Nullable Instant configured) {
        this.coordinator = coordinator;
        this.clock = clock;
        this.configured = configured;
    }

    /** Returns only once the log has a start or needs none. Throws the exceptions documented in {@link Coordinator}. */
    void recordIfDue(String node) {
        if (LogStart.isDue(coordinator.applied()) && LogStart.isDue(coordinator.read())) {
            Duration offset = configured == null ? Duration.ZERO : Duration.between(clock.instant(), configured);
            coordinator.register(LogStart.record(node, offset));
            LOGGER.atInfo()
                    .addKeyValue(
                            "log-started-at", LogStart.of(coordinator.applied()).instant())
                    .log("The log is new, and presumes no outcome for older transactions");
        }
    }
}
