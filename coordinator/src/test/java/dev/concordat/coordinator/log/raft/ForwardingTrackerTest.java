package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class ForwardingTrackerTest {

    private static final RaftPeerId N2 = RaftPeerId.valueOf("n2");
    private static final RaftPeerId N3 = RaftPeerId.valueOf("n3");

    private final AtomicLong now = new AtomicLong(-1_000);
    private final ForwardingTracker forwardingTracker = new ForwardingTracker(now::get);

    @Test
    void remembersAForwardingNodeForAsLongAsCallersWait() {
        forwardingTracker.recordForwarded(N2, true);
        now.addAndGet(ForwardingTracker.RECENT_WINDOW.toNanos());
        forwardingTracker.recordForwarded(N3, false);

        assertThat(forwardingTracker.isRecent(N2)).isTrue();
        assertThat(forwardingTracker.isRecent(N3)).isTrue();
        assertThat(forwardingTracker.hasRecentTransactions()).isTrue();

        now.incrementAndGet();

        assertThat(forwardingTracker.isRecent(N2)).isFalse();
        assertThat(forwardingTracker.isRecent(N3)).isTrue();
        assertThat(forwardingTracker.hasRecentTransactions())
                .as("a lease is no work")
                .isFalse();
    }

    @Test
    void hasNoForwardersInitially() {
        assertThat(forwardingTracker.isRecent(N2)).isFalse();
        assertThat(forwardingTracker.hasRecentTransactions()).isFalse();
    }
}
