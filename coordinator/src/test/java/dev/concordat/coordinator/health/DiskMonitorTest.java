package dev.concordat.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DiskMonitorTest {

    private final NodeVitals vitals = new NodeVitals();
    private long free = 1_000;
    private final DiskMonitor floor = new DiskMonitor(Path.of("/data"), 80, () -> free, vitals);

    @Test
    void ampleFreeSpaceIsNotLow() throws IOException {
        assertThat(floor.check()).isFalse();
        assertThat(vitals.diskIsLow()).isFalse();
    }

    @Test
    void requestsOneSnapshotNearTheThreshold() throws IOException {
        free = 159;
        assertThat(floor.check()).isTrue();
        assertThat(floor.check()).isFalse();
        assertThat(vitals.diskIsLow()).isFalse();
    }

    @Test
    void diskStaysLowUntilFreeSpaceExceedsTheThresholdByAnEighth() throws IOException {
        free = 79;
        floor.check();
        assertThat(vitals.diskIsLow()).isTrue();

        free = 89;
        floor.check();
        assertThat(vitals.diskIsLow()).isTrue();

        free = 90;
        floor.check();
        assertThat(vitals.diskIsLow()).isFalse();
    }

    @Test
    void messageNamesTheDirectoryTheFreeSpaceAndTheProperty() throws IOException {
        floor.check();

        assertThat(Objects.requireNonNull(vitals.disk()).explanation())
                .contains("/data")
                .contains("0 MiB are free")
                .contains("concordat.disk.min-free");
    }
}
