package dev.concordat.coordinator.heartbeat;

import dev.concordat.coordinator.loop.Loop;
import dev.concordat.protocol.internal.HeartbeatReport;
import java.time.Duration;
import java.util.List;
import org.springframework.context.SmartLifecycle;

/**
 * Runs the periodic work only while the web server does, because a node that cannot receive heartbeats must not count silence.
 * The threads are virtual for the same reason: they stall whenever those of requests do.
 */
final class HeartbeatLoops implements SmartLifecycle {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final SilenceDetector detector;
    private final HeartbeatRelay relay;
    private List<Loop> loops = List.of();

    HeartbeatLoops(SilenceDetector detector, HeartbeatRelay relay) {
        this.detector = detector;
        this.relay = relay;
    }

    @Override
    public synchronized void start() {
        loops = List.of(
                every(CHECK_INTERVAL, "silent-initiators", detector::check),
                every(HeartbeatReport.INTERVAL, "heartbeat-relay", relay::sendOwnReports));
    }

    private static Loop every(Duration interval, String name, Runnable step) {
        return Loop.start(Thread.ofVirtual().name(name), () -> {
            Thread.sleep(interval);
            step.run();
        });
    }

    @Override
    public synchronized void stop() {
        loops.forEach(Loop::close);
        loops = List.of();
    }

    @Override
    public synchronized boolean isRunning() {
        return !loops.isEmpty();
    }
}
