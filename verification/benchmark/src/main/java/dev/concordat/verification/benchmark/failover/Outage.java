package dev.concordat.verification.benchmark.failover;

import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;

/** A way to make a node unavailable temporarily. */
interface Outage {

    /** Returns the name used on the command line and in the report. */
    String name();

    /** Makes the node unavailable and returns immediately. */
    void begin(JavaProcess node);

    /** Returns the duration of the outage. */
    Duration duration();

    /** Restores the node and returns when it is ready. */
    void end(JavaProcess node);

    /** {@code kill -9}, followed by a restart. */
    record Kill() implements Outage {
        @Override
        public String name() {
            return "kill";
        }

        @Override
        public void begin(JavaProcess node) {
            node.kill();
        }

        @Override
        public Duration duration() {
            return Duration.ofSeconds(1);
        }

        @Override
        public void end(JavaProcess node) {
            node.start();
            node.awaitReady();
        }
    }

    /** {@code SIGSTOP}, and {@code SIGCONT} after several election timeouts. */
    record Pause() implements Outage {
        @Override
        public String name() {
            return "pause";
        }

        @Override
        public void begin(JavaProcess node) {
            Signals.send("STOP", node.pid());
        }

        @Override
        public Duration duration() {
            return Duration.ofSeconds(5);
        }

        @Override
        public void end(JavaProcess node) {
            Signals.send("CONT", node.pid());
            node.awaitReady();
        }
    }
}
