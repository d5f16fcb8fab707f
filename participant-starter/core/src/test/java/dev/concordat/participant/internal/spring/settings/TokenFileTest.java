package dev.concordat.participant.internal.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.internal.ReloadingFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class TokenFileTest {

    @TempDir
    Path directory = Path.of("");

    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 3);

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("token"), content);
    }

    private String later(TokenFile token) {
        nanos.addAndGet(ReloadingFile.INTERVAL.toNanos());
        return token.get();
    }

    @Test
    void ignoresAByteOrderMark() throws IOException {
        assertThat(TokenFile.open("p", file("\uFEFFfirst \r\n"), nanos::get).get())
                .isEqualTo("first");
    }

    @Test
    void reloadsTheTokenAndKeepsItWhileTheFileIsUnusable() throws IOException {
        TokenFile token = TokenFile.open("p", file("first\n"), nanos::get);
        assertThat(token.get()).isEqualTo("first");

        file("second");
        assertThat(token.get()).isEqualTo("first");
        assertThat(later(token)).isEqualTo("second");

        file("");
        assertThat(later(token)).isEqualTo("second");
        Files.delete(directory.resolve("token"));
        assertThat(later(token)).isEqualTo("second");

        file("third");
        assertThat(later(token)).isEqualTo("third");
    }

    @Test
    void unusableFileIsWarnedAboutOnce(CapturedOutput output) throws IOException {
        TokenFile token = TokenFile.open("p", file("first"), nanos::get);
        file("two words");

        later(token);
        later(token);

        assertThat(output).containsOnlyOnce("Could not reload a token file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two words", "two\nlines", "${two}", "t\u00f6ken"})
    void invalidTokenFailsStartupWithoutBeingShown(String content) throws IOException {
        String file = file(content).toString();
        assertThatThrownBy(() -> TokenFile.clientToken(null, file))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("concordat.coordinator.token-file")
                .hasMessageNotContaining("two");
    }

    @Test
    void fileHoldsAtMost16Kibibytes() throws IOException {
        String longest = "t".repeat(16 * 1024);
        assertThat(TokenFile.open("p", file(longest), nanos::get).get()).isEqualTo(longest);

        assertThatThrownBy(() -> TokenFile.open("p", file(longest + "t"), nanos::get))
                .hasMessageContaining("larger than 16 KiB");
    }

    @Test
    void tokenComesFromEitherThePropertyOrTheFile() throws IOException {
        String file = file("first").toString();
        assertThat(TokenFile.clientToken(null, null)).isNull();
        assertThat(Objects.requireNonNull(TokenFile.clientToken("plain", null)).get())
                .isEqualTo("plain");
        assertThatThrownBy(() -> TokenFile.clientToken("plain", file)).hasMessageContaining("both set");
        assertThatThrownBy(() ->
                        TokenFile.clientToken(null, directory.resolve("none").toString()))
                .hasMessageContaining("there is no such file");
    }
}
