package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the model of deadlock detection satisfies its properties, and that each broken rule violates one. */
class DeadlockModelTest {

    private static final String SAFETY = "INVARIANTS VictimsHadACycle OneVictim PROPERTY DecisionsAreFinal";

    @Test
    @Tag("slow")
    void everyCycleOfTwoIsBrokenByOneVictim() throws Exception {
        assertSound(check(2, false, Configuration.NONE, SAFETY + " EveryCycleIsBroken"));
    }

    @Test
    @Tag("campaign")
    void everyVictimAmongThreeHadACycleOfItsOwn() throws Exception {
        assertSound(check(3, false, Configuration.NONE, SAFETY));
    }

    @Test
    @Tag("campaign")
    void wrongEdgeCanCostAnAbortButChangesNoDecision() throws Exception {
        assertSound(check(2, true, Configuration.NONE, "PROPERTY DecisionsAreFinal"));
        assertThat(check(2, true, Configuration.NONE, SAFETY).violated()).isEqualTo("VictimsHadACycle");
    }

    @ParameterizedTest
    @Tag("campaign")
    @CsvSource({
        "confirms at first sight, INVARIANT VictimsHadACycle, VictimsHadACycle",
        "trusts the order of arrival, INVARIANT VictimsHadACycle, VictimsHadACycle",
        "chooses any member, INVARIANT OneVictim, OneVictim",
        "aborts a victim that has committed, PROPERTY DecisionsAreFinal, DecisionsAreFinal",
        "forgets its victims at an election, PROPERTY EveryCycleIsBroken, Temporal properties were"
    })
    void aBrokenRuleViolatesItsProperty(String rule, String property, String reported) throws Exception {
        assertThat(check(2, false, rule, property).output()).containsPattern("Error: .*" + reported + ".* violated");
    }

    private static void assertSound(SearchResult result) {
        System.out.println("deadlocks: " + result.distinct() + " distinct states");
        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.distinct()).isGreaterThan(1_000);
    }

    /** Three transactions are checked without the election, with which they have millions of states. */
    private static SearchResult check(int count, boolean wrongEdges, String broken, String properties)
            throws IOException, InterruptedException {
        String configuration =
                """
                SPECIFICATION Spec
                CHECK_DEADLOCK FALSE
                CONSTANTS Count = %d Election = %s WrongEdges = %s Broken = "%s"
                %s
                """.formatted(count, count == 2 ? "TRUE" : "FALSE", wrongEdges ? "TRUE" : "FALSE", broken, properties);
        String name = "deadlocks-" + count + "-" + wrongEdges + "-" + broken.replace(' ', '-');
        return SearchResult.of(Tlc.run(name, "Deadlocks.tla", configuration, count == 2, false), null);
    }
}
