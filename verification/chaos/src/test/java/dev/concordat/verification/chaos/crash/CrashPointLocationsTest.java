package dev.concordat.verification.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the methods named by crash points and mutants exist, so that moving one fails here before the crash
 * matrix times out.
 */
@Tag("slow")
class CrashPointLocationsTest {

    private static final Pattern PLACE =
            Pattern.compile("CLASS (dev\\.concordat\\.[\\w.]+)\\s+METHOD (\\w+)", Pattern.MULTILINE);
    private static final Pattern PARAMETER = Pattern.compile("reached\\(\"\\w+\", \\$(\\d)");
    private static final Pattern TYPE =
            Pattern.compile("dev\\.concordat\\.(?:participant|coordinator)[a-z.]*\\.[A-Z]\\w*");
    private static final List<Path> SOURCES = List.of(
            Path.of("../../coordinator/src/main/java"),
            Path.of("../../participant-starter/core/src/main/java"),
            Path.of("../../participant-starter/jdbc/src/main/java"),
            Path.of("../../participant-starter/features/src/main/java"),
            Path.of("../../participant-starter/http/src/main/java"),
            Path.of("../../sample-bank/bank/src/main/java"),
            Path.of("../../sample-bank/transfer/src/main/java"));

    @ParameterizedTest
    @EnumSource
    void crashPointMethodExists(CrashPoint point) {
        assertThat(missing(point.rule())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void soleWriterPointMethodExists(SoleWriterPoint point) {
        assertThat(missing(point.rule())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void batchPointMethodExists(BatchPoint point) {
        assertThat(missing(point.rule())).isEmpty();
    }

    /** Otherwise the agent skips the rule, and its point is never reached. */
    @ParameterizedTest
    @EnumSource
    void crashPointRefersToAnExistingParameter(CrashPoint point) {
        Matcher place = PLACE.matcher(point.rule());
        Matcher parameter = PARAMETER.matcher(point.rule());

        if (place.find() && parameter.find()) {
            assertThat(Integer.parseInt(parameter.group(1)))
                    .isLessThanOrEqualTo(mostParameters(place.group(1), place.group(2)));
        }
    }

    private static int mostParameters(String type, String method) {
        String source = source(type);
        return declarations(source, method)
                .results()
                .mapToInt(found -> parameters(source, found.end()))
                .max()
                .orElse(0);
    }

    /** Counts the parameters of the method whose parameter list starts at the given offset. */
    private static int parameters(String source, int begin) {
        String list = source.substring(begin, source.indexOf(')', begin)).replaceAll("<[^<>]*(<[^<>]*>[^<>]*)*>", "");
        return list.isBlank() ? 0 : list.split(",", -1).length;
    }

    @ParameterizedTest
    @ValueSource(strings = {"NegativeControlsIT", "CoordinatorScenarios", "ParticipantScenarios", "DatabaseScenarios"})
    void methodsOfMutantRulesExist(String test) throws IOException {
        Path source = Path.of("src/test/java/dev/concordat/verification/chaos/crash", test + ".java");

        assertThat(missing(Files.readString(source))).isEmpty();
    }

    /** A rule whose condition names an unknown type is skipped too. */
    @Test
    void typesInMutantRulesExist() throws IOException {
        String rules = Files.readString(
                Path.of("src/test/java/dev/concordat/verification/chaos/crash/NegativeControlsIT.java"));

        assertThat(TYPE.matcher(rules).results().map(MatchResult::group))
                .isNotEmpty()
                .noneMatch(type -> source(type).isEmpty());
    }

    private static List<String> missing(String rules) {
        return PLACE.matcher(rules)
                .results()
                .filter(place -> !exists(place.group(1), place.group(2)))
                .map(place -> place.group(1) + "." + place.group(2))
                .toList();
    }

    private static boolean exists(String type, String method) {
        return declarations(source(type), method).find();
    }

    private static Matcher declarations(String source, String method) {
        return Pattern.compile("^    (?! )[^=;]*\\b" + method + "\\(", Pattern.MULTILINE)
                .matcher(source);
    }

    /** Returns the source of a type, or an empty string if it does not exist. */
    private static String source(String type) {
        Path file = Path.of(type.replace('.', '/') + ".java");
        return SOURCES.stream()
                .map(root -> root.resolve(file))
                .filter(Files::exists)
                .map(CrashPointLocationsTest::read)
                .findFirst()
                .orElse("");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
