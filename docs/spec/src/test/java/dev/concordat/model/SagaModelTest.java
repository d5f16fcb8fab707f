package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the model of sagas satisfies its properties, and that each broken rule violates one. */
@Tag("slow")
class SagaModelTest {

    private static final String MODULE = "Sagas.tla";

    @Test
    void sagasSatisfyTheirPropertiesInEveryState() throws Exception {
        SearchResult result =
                check(Configuration.NONE, "INVARIANTS LastFirst PreparedFirst Atomicity PROPERTY EveryBranchEnds");

        System.out.println("sagas: " + result.distinct() + " distinct states");
        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(5_000);
    }

    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "confirms a step without a vote, Atomicity",
        "ignores prepared branches, PreparedFirst",
        "continues after a hazard, LastFirst",
        "cancels the first step first, LastFirst",
        "works before it enlists, LastFirst",
        "ignores the tombstone, LastFirst",
        "lets an inquiry bypass the order, LastFirst",
        "forgets an open step, LastFirst"
    })
    void aBrokenRuleViolatesItsProperty(String rule, String property) throws Exception {
        SearchResult result = check(rule, "INVARIANT " + property);

        assertThat(result.violated()).as(result.output()).isEqualTo(property);
    }

    private static SearchResult check(String broken, String properties) throws IOException, InterruptedException {
        String configuration = """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANTS Steps = 3 Broken = "%s"
                %s
                """.formatted(broken, properties);
        return SearchResult.of(Tlc.run("sagas-" + broken.replace(' ', '-'), MODULE, configuration, true, false), null);
    }
}
