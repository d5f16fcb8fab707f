package dev.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotHeaderTest {

    @Test
    void isAReadOnlyMarkerWithFurtherParameters() {
        String value = "?1;timeout=900;cut=\"c-1\";snapshots=\"a/d1.03-1.ff b/x+%2F/i\";forwarded";
        SnapshotHeader header = new SnapshotHeader(
                "c-1",
                List.of(new SnapshotHeader.Handle("a", "d1.03-1.ff", null), new SnapshotHeader.Handle("b", "x /", "i")),
                Duration.ofMillis(900),
                true);

        assertThat(header.format()).isEqualTo(value);
        assertThat(SnapshotHeader.parse(value)).contains(header);
        assertThat(ReadOnlyHeader.parse(value).timeLeft()).hasMillis(900);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "?1;timeout=5",
                "?1;cut=\"c\"",
                "?1;cut=\"c\";snapshots=\"a\"",
                "?1;cut=\"c\";snapshots=\"a/%\""
            })
    void incompleteValueNamesNoSnapshot(String value) {
        assertThat(SnapshotHeader.parse(value)).isEmpty();
    }
}
