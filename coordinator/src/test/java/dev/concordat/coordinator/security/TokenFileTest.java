package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.internal.ReloadingFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {

    private static final String OLD = "an-old-token-of-shop";
    private static final String NEW = "a-new-token-of-shop";

    @TempDir
    Path directory = Path.of("");

    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5);
    private Path file = Path.of("");

    @BeforeEach
    void write() throws IOException {
        file = directory.resolve("tokens");
        Files.writeString(file, "shop client " + OLD);
    }

    private boolean isIn(TokenFile tokens, String token) {
        return tokens.authenticate(token) != null;
    }

    private void pause() {
        nanos.addAndGet(ReloadingFile.INTERVAL.toNanos());
    }

    @Test
    void reloadsTokensAndAcceptsAnOldOneWhileItIsListed() throws IOException {
        TokenFile tokens = new TokenFile(file, nanos::get);
        Files.writeString(file, "shop client " + OLD + "\nshop client " + NEW);
        assertThat(isIn(tokens, NEW)).isFalse();

        pause();
        assertThat(isIn(tokens, NEW)).isTrue();
        assertThat(isIn(tokens, OLD)).isTrue();

        Files.writeString(file, "shop client " + NEW);
        pause();
        assertThat(isIn(tokens, OLD)).isFalse();
        assertThat(isIn(tokens, NEW)).isTrue();
    }

    @Test
    void keepsThePreviousTokensWhileTheFileIsUnusable() throws IOException {
        TokenFile tokens = new TokenFile(file, nanos::get);

        Files.writeString(file, "shop clie");
        pause();
        assertThat(isIn(tokens, OLD)).isTrue();

        Files.delete(file);
        pause();
        assertThat(isIn(tokens, OLD)).isTrue();

        Files.writeString(file, "shop client " + NEW);
        pause();
        assertThat(isIn(tokens, OLD)).isFalse();
        assertThat(isIn(tokens, NEW)).isTrue();
    }

    @Test
    void aNodeDoesNotStartWithoutAUsableFile() throws IOException {
        assertThatThrownBy(() -> TokenFile.open(directory.resolve("none"))).hasMessage("there is no such file");
        assertThatThrownBy(() -> TokenFile.open(directory)).isInstanceOf(IllegalArgumentException.class);
        Files.write(file, new byte[] {(byte) 0xff});
        assertThatThrownBy(() -> TokenFile.open(file)).hasMessage("it is not UTF-8 text");
        Files.write(file, new byte[TokenFile.MAX_BYTES + 1]);
        assertThatThrownBy(() -> TokenFile.open(file)).hasMessage("it is larger than 512 KiB");
    }
}
