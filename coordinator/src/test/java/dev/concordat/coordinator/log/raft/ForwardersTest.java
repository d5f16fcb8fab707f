package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class ForwardersTest {

    private static final RaftPeerId N2 = RaftPeerId.valueOf("n2");
    private static final RaftPeerId N3 = RaftPeerId.valueOf("n3");

    private final AtomicLong now = new AtomicLong(-1_000);
    private final Forwarders forwarders = new Forwarders(now::get);

    @Test
    void remembersAForwardingNodeForAsLongAsCallersWait() {
        forwarders.passedOn(N2, true);
        now.addAndGet(Forwarders.LATELY.toNanos());
        forwarders.passedOn(N3, false);

        assertThat(forwarders.isLately(N2)).isTrue();
        assertThat(forwarders.isLately(N3)).isTrue();
        assertThat(forwarders.hasWork()).isTrue();

        now.incrementAndGet();

        assertThat(forwarders.isLately(N2)).isFalse();
        assertThat(forwarders.isLately(N3)).isTrue();
        assertThat(forwarders.hasWork()).as("a lease is no work").isFalse();
    }

    @Test
    void hasNoForwardersInitially() {
        assertThat(forwarders.isLately(N2)).isFalse();
        assertThat(forwarders.hasWork()).isFalse();
    }
}
