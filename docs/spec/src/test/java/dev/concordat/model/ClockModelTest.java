package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the model of log time satisfies its properties, and that each broken rule violates one. */
@Tag("slow")
class ClockModelTest {

    @ParameterizedTest
    @ValueSource(strings = {"{1}", "{1, 2}"})
    void wrongClocksReopenNoForgottenId(String faulty) throws Exception {
        SearchResult result = check(Configuration.NONE, faulty, "ForgottenForever MinorityHasNoEffect");

        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(1_000);
    }

    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "trusts the leader, {1}, MinorityHasNoEffect",
        "has no margin, '{1, 2}', ForgottenForever",
        "ignores the wrong ids, '{1, 2}', ForgottenForever",
        "trusts a slow clock, '{1, 2}', ForgottenForever"
    })
    void aBrokenRuleViolatesItsProperty(String rule, String faulty, String property) throws Exception {
        SearchResult result = check(rule, faulty, property);

        assertThat(result.violated()).as(result.output()).isEqualTo(property);
    }

    private static SearchResult check(String broken, String faulty, String invariants)
            throws IOException, InterruptedException {
        String configuration = """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANTS Nodes = {1, 2, 3} Faulty = %s MaxTime = 7 Jump = 5 Broken = "%s"
                INVARIANTS %s
                """.formatted(faulty, broken, invariants);
        return SearchResult.of(
                Tlc.run("clocks-" + broken.replace(' ', '-'), "Clocks.tla", configuration, true, false), null);
    }
}
