package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the model of cuts satisfies S28, and that each broken rule violates it. */
class CutModelTest {

    @Test
    @Tag("slow")
    void everyReadIsConsistent() throws Exception {
        SearchResult result = check(Configuration.NONE);

        System.out.println("cuts: " + result.distinct() + " distinct states");
        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(1_000);
    }

    @ParameterizedTest
    @Tag("campaign")
    @ValueSource(
            strings = {
                "skips the drain",
                "skips the entries in flight",
                "skips the log check",
                "skips the leadership check",
                "checks only applied entries",
                "gates one cluster",
                "ignores other participants",
                "ignores the hash",
                "rereads current data"
            })
    void aBrokenRuleAllowsAnInconsistentRead(String rule) throws Exception {
        assertThat(check(rule).violated()).isEqualTo("ConsistentRead");
    }

    private static SearchResult check(String broken) throws IOException, InterruptedException {
        String configuration = """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANT Broken = "%s"
                INVARIANT ConsistentRead
                """.formatted(broken);
        return SearchResult.of(
                Tlc.run("cuts-" + broken.replace(' ', '-'), "Cuts.tla", configuration, true, false), null);
    }
}
