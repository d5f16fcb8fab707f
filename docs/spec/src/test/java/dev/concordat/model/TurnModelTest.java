package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the model of suspension satisfies its properties, and that each broken rule violates one. */
@Tag("slow")
class TurnModelTest {

    private static final String FAILING = "Requests = 3 Marking = {} Strangers = {} Failing = {1, 2, 3}";

    @ParameterizedTest
    @ValueSource(strings = {"{1, 2}", "{0, 1}"})
    void requestsOfBothVersionsTakeTurns(String marking) throws Exception {
        SearchResult result =
                check(Configuration.NONE, marking, "OneAtATime OnlyTheOwner EveryVersionCanResume NoLostTurn");

        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(1_000);
    }

    @Tag("campaign")
    @ParameterizedTest
    @CsvSource({
        "resumes any turn, NoLostTurn",
        "suspends any turn, OneAtATime",
        "ignores the claim, OneAtATime",
        "lets a resume overtake its suspend, NoLostTurn",
        "accepts a marker at any time, OneAtATime",
        "shows no marker, EveryVersionCanResume",
        "ignores the owner, OnlyTheOwner"
    })
    void aBrokenRuleViolatesItsProperty(String rule, String property) throws Exception {
        SearchResult result = check(rule, "{1, 2}", property);

        assertThat(result.violated()).as(result.output()).isEqualTo(property);
    }

    @Test
    void cancelledTurnsLeaveNothing() throws Exception {
        SearchResult result = run(Configuration.NONE, FAILING, "OneAtATime NoLostTurn CancelledTurnsLeaveNothing");

        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(1_000);
    }

    @Tag("campaign")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "suspends a cancelled turn",
                "enlists for a cancelled turn",
                "lets a cancelled turn decide",
                "suspends before the cancels"
            })
    void aBrokenCancellationLeavesSomething(String rule) throws Exception {
        SearchResult result = run(rule, FAILING, "CancelledTurnsLeaveNothing");

        assertThat(result.violated()).as(result.output()).isEqualTo("CancelledTurnsLeaveNothing");
    }

    private static SearchResult check(String broken, String marking, String invariants)
            throws IOException, InterruptedException {
        return run(broken, "Requests = 5 Marking = " + marking + " Strangers = {5} Failing = {}", invariants);
    }

    private static SearchResult run(String broken, String constants, String invariants)
            throws IOException, InterruptedException {
        String configuration = """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANTS %s Broken = "%s"
                INVARIANTS %s
                """.formatted(constants, broken, invariants);
        return SearchResult.of(
                Tlc.run("turns-" + broken.replace(' ', '-'), "Turns.tla", configuration, true, false), null);
    }
}
