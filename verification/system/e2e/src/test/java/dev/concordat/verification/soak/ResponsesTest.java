package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ResponsesTest {

    private final Responses responses = new Responses();

    @ParameterizedTest
    @CsvSource({
        "ACKNOWLEDGED, ba, 0",
        "ACKNOWLEDGED, '', 1",
        "ACKNOWLEDGED, a, 1",
        "ACKNOWLEDGED, abb, 1",
        "ABORTED, '', 0",
        "ABORTED, a, 1",
        "ABORTED, ab, 1",
        "UNKNOWN, '', 0",
        "UNKNOWN, ab, 0",
        "UNKNOWN, b, 1",
        "UNKNOWN, abab, 1"
    })
    void comparesTheEffectsWithTheOutcome(Responses.Outcome outcome, String names, int violations) {
        responses.record("order", outcome);
        List<Effect> stored = names.chars()
                .mapToObj(name -> new Effect("order", Character.toString(name)))
                .toList();

        assertThat(responses.violations(stored, List.of("a", "b"))).hasSize(violations);
    }

    @Test
    void reportsEffectsWithoutARequest() {
        assertThat(responses.violations(List.of(new Effect("order", "a")), List.of("a")))
                .hasSize(1);
    }
}
