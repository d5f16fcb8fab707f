package dev.concordat.coordinator.spec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.internal.TurnPrefix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the documented abort reasons with those in the code. */
class AbortReasonDocumentationTest {

    private static final Path ROOT = Path.of(System.getProperty("basedir", "."), "..");

    @Test
    void contractListsEveryReasonOfTheCoordinator() throws IOException {
        assertThat(Files.readString(ROOT.resolve("docs/reference/contract.md")))
                .contains(Stream.of(AbortReason.values())
                        .map(reason -> "`" + reason.wireName() + "`")
                        .toList());
    }

    @Test
    void problemsPageListsExactlyTheReasonsThatAnApplicationCanGet() throws IOException {
        Set<String> reasons = new TreeSet<>(Set.of("unknown", TurnPrefix.CANCELLED));
        Stream.of(AbortReason.values()).map(AbortReason::wireName).forEach(reasons::add);
        Stream.of(AbortCode.values()).map(AbortCode::wireName).forEach(reasons::add);

        assertThat(documentedReasons()).as("the table in problems.md").containsExactlyInAnyOrderElementsOf(reasons);
    }

    private static List<String> documentedReasons() throws IOException {
        return Files.readAllLines(ROOT.resolve("docs/reference/problems.md")).stream()
                .dropWhile(line -> !line.startsWith("| `reason()`"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> Stream.of(row.substring(1, row.indexOf('|', 1)).split(",")))
                .map(reason -> reason.replace("`", "").strip())
                .toList();
    }
}
