package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserInputTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void decodesByTheByteOrderMarkAndRemovesIt(String charset) throws CharacterCodingException {
        assertThat(UserInput.decode("\uFEFFtök".getBytes(Charset.forName(charset))))
                .isEqualTo("tök");
    }

    @Test
    void rejectsMalformedUtf8() {
        assertThatThrownBy(() -> UserInput.decode(new byte[] {'a', (byte) 0xF6}))
                .isInstanceOf(CharacterCodingException.class);
    }

    @Test
    void expandsOnlyALeadingTilde() {
        assertThat(UserInput.path("~/x ")).isEqualTo(System.getProperty("user.home") + "/x");
        assertThat(UserInput.path("a/~/x")).isEqualTo("a/~/x");
    }

    @Test
    void keepsAPathThatExistsAsWritten(@TempDir Path directory) throws IOException {
        String written = directory + "/data\u00a0";
        String blank = directory + "/data ";
        assertThat(UserInput.path(written)).isEqualTo(directory + "/data");

        Files.createDirectory(Path.of(blank));

        assertThat(UserInput.path(blank)).isEqualTo(blank);
    }

    @ParameterizedTest
    @CsvSource({
        "30s, PT30S",
        "30S, PT30S",
        "pt30s, PT30S",
        "500ms, PT0.5S",
        "1.5s, PT1.5S",
        "5m, PT5M",
        "1h30m, PT90M",
        "2d, P2D",
        "1m5ms, PT60.005S",
        "1500us, PT0.0015S",
        "' 30s ', PT30S"
    })
    void parsesDurations(String text, Duration expected) {
        assertThat(DurationText.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "30", "s", "-30s", "30x", "30s5m", "P", "PT", "P1Y", "99999999999999999999d"})
    void rejectsOtherDurations(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> DurationText.parse(text));
    }
}
