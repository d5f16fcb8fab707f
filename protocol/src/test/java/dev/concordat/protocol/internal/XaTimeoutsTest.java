package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class XaTimeoutsTest {

    @ParameterizedTest
    @CsvFileSource(resources = "/golden/xa-name-2.csv")
    void formatIsStable(long millis, long formatId, int code, long decoded) {
        assertThat(XaTimeouts.encode(Duration.ofMillis(millis))).isEqualTo(code);
        assertThat(XaTimeouts.decode(formatId, code)).hasMillis(decoded);
    }

    @Test
    void timeoutGrowsByAtMostATenth() {
        for (long millis = 1; millis < Duration.ofDays(100).toMillis(); millis += 1 + millis / 97) {
            assertThat(XaTimeouts.decode(XaNames.FORMAT_ID, XaTimeouts.encode(Duration.ofMillis(millis)))
                            .toMillis())
                    .isBetween(millis, millis + millis / 10);
        }
    }

    @Test
    void formatIdOfAReleasedStarterIsItsTimeout() {
        assertThat(XaTimeouts.decode(29_987, 123)).hasMillis(29_987);
    }

    @Test
    void branchWithoutItsRowDoesNotExpireEarly() {
        assertThat(XaTimeouts.decode(XaNames.FORMAT_ID, 0)).isGreaterThan(Duration.ofDays(13));
    }
}
