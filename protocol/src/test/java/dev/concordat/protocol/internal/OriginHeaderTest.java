package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginHeaderTest {

    private static final Origin PLACE = new Origin("orders", "Orders.place");
    private static final Origin CANCEL = new Origin("orders", "Orders.cancel");

    private static String value(Map<String, String> header) {
        return Objects.requireNonNull(header.get(OriginHeader.NAME));
    }

    @Test
    void writesAndReadsOneOrigin() {
        String value = value(OriginHeader.of(PLACE));

        assertThat(value).isEqualTo("\"Orders.place\";initiator=\"orders\"");
        assertThat(OriginHeader.read(value)).isEqualTo(PLACE);
        assertThat(OriginHeader.read(value, 2)).containsExactly(PLACE, PLACE);
        assertThat(OriginHeader.of(null)).isEmpty();
    }

    @Test
    void batchListsEachOriginOnce() {
        String place = value(OriginHeader.of(PLACE));
        String value = value(OriginHeader.ofBatch(List.of(place, "", value(OriginHeader.of(CANCEL)), place)));

        assertThat(value)
                .isEqualTo("\"Orders.place\";initiator=\"orders\";commits=\"0 3\","
                        + " \"Orders.cancel\";initiator=\"orders\";commits=\"2\"");
        assertThat(OriginHeader.read(value, 4)).containsExactly(PLACE, null, CANCEL, PLACE);
        assertThat(OriginHeader.ofBatch(List.of("", ""))).isEmpty();
    }

    @Test
    void anyNameTravelsAsAsciiAndArrivesPrintableAndBounded() {
        String name = "Zo\u00eb \"a\\b\", 1+1%\r\n\0\u202e\ud800" + "x".repeat(5_000);
        String value = value(OriginHeader.of(Origin.of("orders", name)));

        assertThat(value).matches("[ -~]{1,300}");
        assertThat(Objects.requireNonNull(OriginHeader.read(value)).name())
                .startsWith("Zo\u00eb \"a\\b\", 1+1%?????x")
                .hasSize(DisplayNames.MAX_LENGTH);
        assertThat(OriginHeader.read("\"a%00%0a\";initiator=\"%1b\"")).isEqualTo(new Origin("?", "a??"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "place",
                "\"place",
                "\"place\"",
                "\"\";initiator=\"orders\"",
                "\"pl\u00e4ce\";initiator=\"orders\"",
                "\"place\";initiator=1",
                "\"place\";initiator=\"orders\",",
                "\"place\";initiator=\"orders\";commits=\"0 1\"",
                "\"place\";initiator=\"orders\";commits=\"-1\"",
                "\"place\";initiator=\"orders\";commits"
            })
    void ignoresAMalformedValue(String value) {
        assertThat(OriginHeader.read(value)).isNull();
    }
}
