package dev.concordat.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DiskMonitorTest {

    private final NodeVitals vitals = new NodeVitals();
    private long free = 1_000;
    private final DiskMonitor monitor = new DiskMonitor(Path.of("/data"), 80, () -> free, vitals);

    @Test
    void ampleFreeSpaceIsNotLow() throws IOException {
        assertThat(monitor.check()).isFalse();
        assertThat(vitals.isDiskLow()).isFalse();
    }

    @Test
    void requestsOneSnapshotNearTheThreshold() throws IOException {
        free = 159;
        assertThat(monitor.check()).isTrue();
        assertThat(monitor.check()).isFalse();
        assertThat(vitals.isDiskLow()).isFalse();
    }

    @Test
    void diskStaysLowUntilFreeSpaceExceedsTheThresholdByAnEighth() throws IOException {
        free = 79;
        monitor.check();
        assertThat(vitals.isDiskLow()).isTrue();

        free = 89;
        monitor.check();
        assertThat(vitals.isDiskLow()).isTrue();

        free = 90;
        monitor.check();
        assertThat(vitals.isDiskLow()).isFalse();
    }

    @Test
    void messageNamesTheDirectoryTheFreeSpaceAndTheProperty() throws IOException {
        monitor.check();

        assertThat(Objects.requireNonNull(vitals.disk()).explanation())
                .contains("/data")
                .contains("0 MiB are free")
                .contains("concordat.disk.min-free");
    }
}
