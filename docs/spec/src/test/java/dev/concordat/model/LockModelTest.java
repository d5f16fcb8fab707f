package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the model of locks satisfies its properties, and that each broken rule violates one. */
@Tag("slow")
class LockModelTest {

    private static final String MODULE = "Locks.tla";

    @Test
    void locksSatisfyTheirPropertiesInEveryState() throws Exception {
        SearchResult result = check(Configuration.NONE, "INVARIANTS Isolation TokensGrow Fenced PROPERTY InOrder");

        System.out.println("locks: " + result.distinct() + " distinct states");
        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(10_000);
    }

    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "releases at the decision, INVARIANT, Isolation",
        "releases an overdue holder without aborting, INVARIANT, Isolation",
        "grants some of the locks, INVARIANT, Isolation",
        "restores the counter alone, INVARIANT, TokensGrow",
        "ignores the token, INVARIANT, Fenced",
        "passes the queue, PROPERTY, InOrder"
    })
    void aBrokenRuleViolatesItsProperty(String rule, String kind, String property) throws Exception {
        SearchResult result = check(rule, kind + " " + property);

        assertThat(result.violated()).as(result.output()).isEqualTo(property);
    }

    private static SearchResult check(String broken, String properties) throws IOException, InterruptedException {
        String configuration = """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANTS Transaction = {"t1", "t2"} Job = {"j1", "j2"} Name = {"a", "b"} Broken = "%s"
                %s
                """.formatted(broken, properties);
        return SearchResult.of(Tlc.run("locks-" + broken.replace(' ', '-'), MODULE, configuration, true, false), null);
    }
}
