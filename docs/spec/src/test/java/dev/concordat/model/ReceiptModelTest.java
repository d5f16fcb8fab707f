package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the model of receipts satisfies its properties, and that each broken rule violates one. */
@Tag("slow")
class ReceiptModelTest {

    @Test
    void heldBranchCommitsOnlyAcceptedWork() throws Exception {
        SearchResult result = check(Configuration.NONE, "OnlyAcceptedWork NoNeedlessAbort");

        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(1_000);
    }

    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "compares nothing, OnlyAcceptedWork",
        "counts executions, OnlyAcceptedWork",
        "keeps undone receipts, OnlyAcceptedWork",
        "accepts a vote without a sum, OnlyAcceptedWork",
        "requires no receipts, OnlyAcceptedWork",
        "takes unknown as zero, NoNeedlessAbort"
    })
    void aBrokenRuleViolatesItsProperty(String rule, String property) throws Exception {
        SearchResult result = check(rule, property);

        assertThat(result.violated()).as(result.output()).isEqualTo(property);
    }

    private static SearchResult check(String broken, String invariants) throws IOException, InterruptedException {
        String configuration = """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANTS Calls = 2 Broken = "%s"
                INVARIANTS %s
                """.formatted(broken, invariants);
        return SearchResult.of(
                Tlc.run("receipts-" + broken.replace(' ', '-'), "Receipts.tla", configuration, true, false), null);
    }
}
