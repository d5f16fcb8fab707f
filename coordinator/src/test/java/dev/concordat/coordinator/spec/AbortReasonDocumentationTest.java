package dev.concordat.coordinator.spec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the documented abort reasons with those in the code. */
class AbortReasonDocumentationTest {

    private static final Path ROOT = Path.of(System.getProperty("basedir", "."), "..");

    /** The starter's reasons are string literals, so every hyphenated one counts, except for thread names and the like. */
    private static final Pattern LITERAL = Pattern.compile("\"(?!concordat-)([a-z]+(?:-[a-z]+)+)\"");

    /** Header names, problem types and metric tags. */
    private static final Set<String> OTHER_LITERALS = Set.of(
            "content-length",
            "database-conflict",
            "foreign-cluster",
            "held-by",
            "held-elsewhere",
            "history-unavailable",
            "id-from-the-future",
            "invalid-request",
            "keep-alive",
            "lock-held",
            "no-cache",
            "no-response",
            "no-store",
            "not-found",
            "nothing-decided",
            "nothing-to-commit",
            "on-return",
            "outcome-unknown",
            "proxy-authenticate",
            "proxy-authorization",
            "queue-full",
            "rate-limited",
            "reactive-server",
            "read-only",
            "cut-unavailable",
            "not-in-snapshot",
            "saga-timeout",
            "single-transaction",
            "snapshot-unavailable",
            "redirect-in-transaction",
            "transaction-aborted",
            "transaction-committed",
            "transfer-encoding",
            "unknown-cluster",
            "url-not-allowed",
            "votes-pending",
            "warm-up");

    @Test
    void contractListsEveryReasonOfTheCoordinator() throws IOException {
        assertThat(Files.readString(ROOT.resolve("docs/contract.md")))
                .contains(Stream.of(AbortReason.values())
                        .map(reason -> "`" + reason.wireName() + "`")
                        .toList());
    }

    @Test
    void problemsPageListsExactlyTheReasonsThatAnApplicationCanGet() throws IOException {
        Set<String> reasons = new TreeSet<>(Set.of("unknown"));
        Stream.of(AbortReason.values()).map(AbortReason::wireName).forEach(reasons::add);
        for (String sources : List.of(
                "participant-starter/core/src/main/java",
                "participant-starter/outbox/src/main/java",
                "protocol/src/main/java/dev/concordat/protocol/AbortHeader.java")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(sources))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    LITERAL.matcher(Files.readString(file)).results().forEach(literal -> reasons.add(literal.group(1)));
                }
            }
        }
        reasons.removeAll(OTHER_LITERALS);

        assertThat(documentedReasons())
                .as("the table in problems.md; add a literal that is no abort reason to OTHER_LITERALS")
                .containsExactlyInAnyOrderElementsOf(reasons);
    }

    private static List<String> documentedReasons() throws IOException {
        return Files.readAllLines(ROOT.resolve("docs/problems.md")).stream()
                .dropWhile(line -> !line.startsWith("| `reason()`"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> Stream.of(row.substring(1, row.indexOf('|', 1)).split(",")))
                .map(reason -> reason.replace("`", "").strip())
                .toList();
    }
}
