package dev.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceParentTest {

    private static final String VALID = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    @Test
    void validTraceParentRoundTrips() {
        TraceParent read = TraceParent.parse(VALID);

        assertThat(read).hasToString(VALID);
        assertThat(read.traceId()).isEqualTo("4bf92f3577b34da6a3ce929d0e0e4736");
        assertThat(TraceParent.parse("00-f000000000000000f000000000000000-f000000000000000-ff"))
                .hasToString("00-f000000000000000f000000000000000-f000000000000000-ff");
    }

    @Test
    void parsesTheCommonFieldsOfLaterVersions() {
        assertThat(TraceParent.read("cc" + VALID.substring(2) + "-what-the-future-is-like"))
                .hasToString(VALID);
        assertThat(TraceParent.read("cc" + VALID.substring(2) + ".what")).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00-x",
                "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-more",
                "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0",
                "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
                "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
                "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
                "00-4bf92f3577b34da6a3ce929d0e0e473g-00f067aa0ba902b7-01",
                "00_4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
                "ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
            })
    void invalidValueIsIgnoredByReadAndRejectedByParse(String text) {
        assertThat(TraceParent.read(text)).isNull();
        assertThatIllegalArgumentException().isThrownBy(() -> TraceParent.parse(text));
    }
}
