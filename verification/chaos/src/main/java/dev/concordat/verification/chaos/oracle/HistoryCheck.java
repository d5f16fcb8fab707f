package dev.concordat.verification.chaos.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies the clients' observations of one transaction, modelled as a write-once {@link Register}. Some order of the
 * calls must explain every response (S14). That implies a single decision, which every repeated request returns (S2,
 * S5, S15). Pure.
 */
public final class HistoryCheck {

    private HistoryCheck() {}

    /** Returns one sentence per violation in the observations of one transaction. */
    public static List<String> of(List<Observation> observations) {
        List<String> violations = new ArrayList<>();
        for (Observation observation : observations) {
            if (observation.result() == ObservedResult.UNEXPECTED || observation.result() == ObservedResult.FORGOTTEN) {
                violations.add("an answer that should not be: " + observation);
            }
        }
        Linearization.findViolation(observations).ifPresent(violations::add);
        return violations;
    }

    /** Returns the decision, if one was observed. */
    public static Optional<ObservedResult> decision(List<Observation> observations) {
        return observations.stream()
                .map(Observation::result)
                .filter(ObservedResult::isDecision)
                .findFirst();
    }
}
