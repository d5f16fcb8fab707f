package dev.concordat.verification.chaos.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HistoryCheckTest {

    @Test
    void acceptsOneDecisionObservedRepeatedly() {
        assertThat(HistoryCheck.of(List.of(
                        seen(Operation.COMMIT, "n1", 0, 10, ObservedResult.UNKNOWN),
                        seen(Operation.COMMIT, "n2", 11, 20, ObservedResult.COMMITTED),
                        seen(Operation.GET, "n3", 21, 30, ObservedResult.COMMITTED))))
                .isEmpty();
    }

    @Test
    void twoDecisionsAreAViolation() {
        assertThat(HistoryCheck.of(List.of(
                        seen(Operation.COMMIT, "n1", 0, 10, ObservedResult.COMMITTED),
                        seen(Operation.ABORT, "n2", 5, 20, ObservedResult.ABORTED))))
                .singleElement()
                .asString()
                .contains("no order of the calls");
    }

    @Test
    void undecidedAfterADecisionIsAViolation() {
        assertThat(HistoryCheck.of(List.of(
                        seen(Operation.COMMIT, "n1", 0, 10, ObservedResult.COMMITTED),
                        seen(Operation.GET, "n2", 11, 12, ObservedResult.ABSENT))))
                .isNotEmpty();
    }

    @Test
    void acceptsUndecidedReadConcurrentWithTheDecision() {
        assertThat(HistoryCheck.of(List.of(
                        seen(Operation.COMMIT, "n1", 0, 10, ObservedResult.COMMITTED),
                        seen(Operation.GET, "n2", 9, 12, ObservedResult.ABSENT))))
                .isEmpty();
    }

    @Test
    void losingABegunTransactionIsAViolation() {
        assertThat(HistoryCheck.of(List.of(
                        seen(Operation.BEGIN, "n1", 0, 10, ObservedResult.ACTIVE),
                        seen(Operation.COMMIT, "n2", 11, 12, ObservedResult.ABSENT))))
                .singleElement()
                .asString()
                .contains("no order of the calls");
    }

    @Test
    void forgettingTooEarlyIsAViolation() {
        assertThat(HistoryCheck.of(List.of(seen(Operation.GET, "n1", 0, 10, ObservedResult.FORGOTTEN))))
                .isNotEmpty();
    }

    private static Observation seen(
            Operation operation, String node, long invoked, long returned, ObservedResult observedResult) {
        return new Observation("01J", operation, node, invoked, returned, observedResult, "");
    }
}
