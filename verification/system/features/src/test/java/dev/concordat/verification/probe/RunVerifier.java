package dev.concordat.verification.probe;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.probe.Findings.Decision;
import dev.concordat.verification.probe.History.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits until a batch of runs has settled, and verifies each with the {@link Oracle}.
 *
 * @param bed the services under test
 * @param dead the killed processes, from which no more events can arrive
 * @param settleTimeout how long a branch may stay prepared or open
 */
record RunVerifier(TestBed bed, Supplier<Set<String>> dead, Duration settleTimeout) {

    /**
     * Verifies the runs.
     *
     * @param faultFree whether plans without faults must commit, because no process is killed
     */
    List<Probe.Run> verify(List<Plan> plans, List<Journal> journals, boolean faultFree) {
        List<String> open = openAfterSettling(journals);
        Map<String, Map<String, List<Place>>> rows =
                bed.rows(journals.stream().map(Journal::run).toList());
        List<Probe.Run> verified = new ArrayList<>();
        for (int i = 0; i < plans.size(); i++) {
            Journal journal = journals.get(i);
            verified.add(verifyRun(plans.get(i), journal, open, rows.getOrDefault(journal.run(), Map.of()), faultFree));
        }
        return verified;
    }

    private List<String> openAfterSettling(List<Journal> journals) {
        try {
            await().atMost(settleTimeout)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> journals.stream().allMatch(journal -> journal.isFinished(dead.get()))
                            && bed.open(transactions(journals)).isEmpty());
            return List.of();
        } catch (ConditionTimeoutException e) {
            return bed.open(transactions(journals));
        }
    }

    private static List<String> transactions(List<Journal> journals) {
        return journals.stream()
                .flatMap(journal -> journal.transactions().stream())
                .toList();
    }

    private Probe.Run verifyRun(
            Plan plan, Journal journal, List<String> open, Map<String, List<Place>> rows, boolean faultFree) {
        History history = journal.history(dead.get());
        Map<String, Decision> decisions = new HashMap<>();
        journal.transactions()
                .forEach(transaction ->
                        bed.decision(transaction).ifPresent(decision -> decisions.put(transaction, decision)));
        List<String> ours = open.stream()
                .filter(name -> journal.transactions().stream().anyMatch(name::contains))
                .toList();
        List<String> violations =
                Oracle.verify(history, new Findings(rows, ours, decisions), faultFree && plan.isHarmless());
        return new Probe.Run(plan, history, journal.events(), violations);
    }
}
