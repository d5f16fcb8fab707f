package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the model of a caller with a ticket satisfies its properties, and that each broken rule violates one. */
@Tag("slow")
class TicketModelTest {

    @Test
    void commitContainsExactlyTheCountedCalls() throws Exception {
        SearchResult result =
                check(Configuration.NONE, "ExactlyThatMany OnlyAcceptedWork NoNeedlessAbort NoDecisionWithoutCount");

        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(50_000);
    }

    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "has no count in the log, OnlyAcceptedWork",
        "keeps stale totals, ExactlyThatMany",
        "adds a report twice, ExactlyThatMany",
        "adds a report twice, NoNeedlessAbort",
        "withdraws after a lost reply, ExactlyThatMany",
        "responds before the report is confirmed, OnlyAcceptedWork",
        "accepts a report after the decision, OnlyAcceptedWork",
        "compares no receipts, OnlyAcceptedWork"
    })
    void aBrokenRuleViolatesItsProperty(String rule, String property) throws Exception {
        SearchResult result = check(rule, property);

        assertThat(result.violated()).as(result.output()).isEqualTo(property);
    }

    private static SearchResult check(String broken, String invariants) throws IOException, InterruptedException {
        String configuration = """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANTS Calls = 2 Executions = 3 Broken = "%s"
                INVARIANTS %s
                """.formatted(broken, invariants);
        return SearchResult.of(
                Tlc.run("tickets-" + broken.replace(' ', '-'), "Tickets.tla", configuration, true, false), null);
    }
}
