package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.concordat.protocol.internal.ReloadingFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileTest {

    @TempDir
    private Path directory;

    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 3);

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("token"), content);
    }

    private String later(SecretFile secret) {
        nanos.addAndGet(ReloadingFile.INTERVAL.toNanos());
        return secret.get();
    }

    @Test
    void reloadsTheTokenAndKeepsItWhileTheFileIsUnusable() throws IOException {
        SecretFile secret = SecretFile.open(file("first-one\n"), nanos::get);
        assertThat(secret.get()).isEqualTo("first-one");

        file("second-one");
        assertThat(secret.get()).isEqualTo("first-one");
        assertThat(later(secret)).isEqualTo("second-one");

        file("half");
        assertThat(later(secret)).isEqualTo("second-one");
        Files.delete(directory.resolve("token"));
        assertThat(later(secret)).isEqualTo("second-one");

        file("third-one");
        assertThat(later(secret)).isEqualTo("third-one");
    }

    @Test
    void ignoresAByteOrderMark() throws IOException {
        assertThat(SecretFile.open(file("\uFEFFfirst-one \r\n")).get()).isEqualTo("first-one");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1234567", "two words", "first-one\nsecond-one", "t\u00f6ken-with-umlaut"})
    void rejectsATokenInvalidInAHeaderWithoutEchoingIt(String content) throws IOException {
        Path file = file(content);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> SecretFile.open(file))
                .withMessage("it does not hold one word of at least 8 ASCII characters");
    }

    @Test
    void rejectsTheNameOfAVariableButNotAPasswordThatResemblesOne() throws IOException {
        Path file = file("${SOME_VARIABLE}\n");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> SecretFile.open(file))
                .withMessageContaining("a variable");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SecretFile.openPassword(file))
                .withMessageContaining("a variable");
        assertThat(SecretFile.openPassword(file("$ECRET")).get()).isEqualTo("$ECRET");
    }
}
