package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class GlobalTransactionAbortedExceptionTest {

    static Stream<Arguments> documentedReasons() throws IOException {
        return Files.readAllLines(Path.of("../../docs/reference/problems.md")).stream()
                .dropWhile(line -> !line.startsWith("| `reason()`"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> Stream.of(row.substring(1, row.indexOf('|', 1)).split(","))
                        .map(reason -> Arguments.of(reason.replace("`", "").strip(), row.endsWith("| yes |"))));
    }

    @ParameterizedTest
    @MethodSource("documentedReasons")
    @CsvSource("of-a-later-version, false")
    void isTransientOnlyWhereTheManualSaysYes(String reason, boolean expected) {
        TransactionId id = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

        assertThat(new GlobalTransactionAbortedException(id, reason, null, null).isTransient())
                .isEqualTo(expected);
    }
}
