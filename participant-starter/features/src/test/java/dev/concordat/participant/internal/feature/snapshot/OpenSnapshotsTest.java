package dev.concordat.participant.internal.feature.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.CutOrder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OpenSnapshotsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger exports = new AtomicInteger();
    private final OpenSnapshots snapshots = new OpenSnapshots(2, now::get);

    private static CutOrder order(String id, String... readers) {
        return new CutOrder(id, List.of(readers), TIMEOUT, null);
    }

    private void open(String id, String... readers) {
        snapshots.open(order(id, readers), () -> {
            exports.incrementAndGet();
            return new SnapshotSource.Export(List.of(), exports::decrementAndGet);
        });
    }

    @Test
    void duplicateOrdersExportOnceAndReleaseWithTheLastReader() {
        open("cut", "one", "two");
        open("cut", "one", "two");
        snapshots.release(order("cut", "one"));
        snapshots.release(order("cut", "one"));
        assertThat(exports).hasValue(1);

        snapshots.release(order("cut", "two"));
        assertThat(exports).hasValue(0);
    }

    @Test
    void orderThatArrivesAfterItsReleaseExportsNothing() {
        snapshots.release(order("cut", "one"));

        assertThatThrownBy(() -> open("cut", "one")).hasMessageContaining("released");
        assertThat(exports).hasValue(0);
    }

    @Test
    void snapshotsWithoutAReleaseCountAgainstTheLimitUntilTheirTimeout() {
        open("first", "one");
        open("second", "two");
        now.set(TIMEOUT.toNanos() - 1);
        assertThatThrownBy(() -> open("third", "three")).hasMessageContaining("limit of 2");

        now.incrementAndGet();
        open("third", "three");
        assertThat(exports).hasValue(1);
    }
}
