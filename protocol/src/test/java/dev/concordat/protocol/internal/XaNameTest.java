package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

class XaNameTest {

    private static final int THIRTY_SECONDS = 330;

    @ParameterizedTest
    @CsvFileSource(resources = "/golden/xa-name-3.csv")
    void paddedFormatIsStable(String gtrid, String bqual, String data, long formatId) {
        XaName stored = XaName.read(data.getBytes(StandardCharsets.US_ASCII), 64, formatId);

        assertThat(XaName.padded(gtrid, bqual)).isEqualTo(stored);
        assertThat(stored.key()).isEqualTo(gtrid);
        assertThat(stored.qualifier()).isEqualTo(bqual);
        assertThat(stored.timeout(THIRTY_SECONDS)).hasSeconds(30);
    }

    @ParameterizedTest
    @CsvSource({"29987, 29987", "2147483647, 2147483647", "1131376227, 30000"})
    void unpaddedNameOfAReleasedStarterKeepsItsPartsAndTimeout(long formatId, long millis) {
        XaName stored = XaName.read("t:1concordat:x".getBytes(StandardCharsets.US_ASCII), 3, formatId);

        assertThat(stored.key()).isEqualTo("t:1");
        assertThat(stored.qualifier()).isEqualTo("concordat:x");
        assertThat(stored.timeout(THIRTY_SECONDS)).hasMillis(millis);
    }
}
