package dev.concordat.coordinator.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.io.ClassPathResource;

/**
 * Checks the console's colours against the WCAG 2 contrast ratios in both themes: 4.5:1 for text, and 3:1 for control
 * borders and marks.
 */
class ContrastTest {

    private static final Pattern COLOUR = Pattern.compile("--([a-z-]+): #([0-9a-f]{6});");
    /** Not a number, so that a colour without a value fails its test. */
    private static final String MISSING = "no such colour";

    private static final double TEXT = 4.5;
    private static final double SHAPE = 3;

    record Pair(String theme, String front, String back, double least) {}

    static Stream<Pair> pairs() {
        List<String> grounds = List.of("ground", "surface", "sunken");
        return Stream.of("light", "dark")
                .flatMap(theme -> Stream.of(
                                grounds.stream()
                                        .flatMap(back -> Stream.of(
                                                        "text", "muted", "accent", "good", "info", "warn", "bad")
                                                .map(front -> new Pair(theme, front, back, TEXT))),
                                Stream.of("ground", "surface").map(back -> new Pair(theme, "edge", back, SHAPE)),
                                Stream.of("text", "muted", "accent", "warn")
                                        .map(front -> new Pair(theme, front, "warn-soft", TEXT)),
                                Stream.of("text", "muted", "accent", "bad")
                                        .map(front -> new Pair(theme, front, "bad-soft", TEXT)),
                                Stream.of(
                                        new Pair(theme, "on-accent", "accent", TEXT),
                                        new Pair(theme, "surface", "bad", TEXT)))
                        .flatMap(pairs -> pairs));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pairs")
    void coloursHaveSufficientContrast(Pair pair) throws IOException {
        Map<String, String> colours = colours(pair.theme());

        double front = luminance(colours.getOrDefault(pair.front(), MISSING));
        double back = luminance(colours.getOrDefault(pair.back(), MISSING));

        assertThat((Math.max(front, back) + 0.05) / (Math.min(front, back) + 0.05))
                .isGreaterThanOrEqualTo(pair.least());
    }

    private static Map<String, String> colours(String theme) throws IOException {
        String css = new ClassPathResource("console/console.css").getContentAsString(StandardCharsets.UTF_8);
        int dark = css.indexOf("prefers-color-scheme: dark");
        Matcher matcher = COLOUR.matcher(theme.equals("dark") ? css.substring(dark) : css.substring(0, dark));
        Map<String, String> found = new HashMap<>();
        while (matcher.find()) {
            found.put(matcher.group(1), matcher.group(2));
        }
        return found;
    }

    private static double luminance(String hex) {
        int rgb = Integer.parseInt(hex, 16);
        return 0.2126 * linear(rgb >> 16) + 0.7152 * linear(rgb >> 8) + 0.0722 * linear(rgb);
    }

    private static double linear(int channel) {
        double value = (channel & 0xff) / 255.0;
        return value <= 0.04045 ? value / 12.92 : Math.pow((value + 0.055) / 1.055, 2.4);
    }
}
