package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;

class StickySignalTest {

    private final AwaitForSignal signal = new EagerCommitAppender.StickySignal();

    /** Otherwise an entry appended while the appender handles the previous one would wait for a heartbeat. */
    @Test
    void signalSentBeforeTheWaitEndsTheWait() throws InterruptedException {
        signal.signal();
        signal.signal();

        assertThat(signal.await(1, TimeUnit.HOURS)).isTrue();
        assertThat(signal.await(0, TimeUnit.HOURS))
                .as("once is enough for both")
                .isFalse();
    }
}
