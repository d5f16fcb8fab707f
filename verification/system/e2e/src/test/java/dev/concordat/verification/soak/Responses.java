package dev.concordat.verification.soak;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Records the outcomes that clients received, and compares them with the databases. Thread-safe. */
final class Responses {

    private final Map<String, Outcome> outcomes = new ConcurrentHashMap<>();
    private final Set<String> excluded = ConcurrentHashMap.newKeySet();

    enum Outcome {
        ACKNOWLEDGED,
        ABORTED,
        UNKNOWN
    }

    /** Records an outcome. The first one that is known is final. */
    void record(String id, Outcome outcome) {
        outcomes.merge(id, outcome, (earlier, later) -> earlier == Outcome.UNKNOWN ? later : earlier);
    }

    /** Excludes a request whose responses do not determine its effects. */
    void exclude(String id) {
        excluded.add(id);
    }

    /** Posts an order to {@link OrderService}, records its outcome, and returns the body, which is empty after a commit. */
    String post(String order, String url) throws IOException, InterruptedException {
        record(order, Outcome.UNKNOWN);
        String body = Requests.send("POST", url);
        record(order, body.startsWith(Aborts.ABORTED) ? Outcome.ABORTED : Outcome.ACKNOWLEDGED);
        return body;
    }

    /**
     * Returns the requests that break a rule: an acknowledged one has each effect once, an aborted one has none, and an
     * unknown one has all or none. An id that was never recorded counts as aborted.
     *
     * @param stored the effects in all databases
     * @param complete the names of a committed request's effects, sorted
     */
    List<String> violations(List<Effect> stored, List<String> complete) {
        Map<String, List<String>> effects = new TreeMap<>();
        outcomes.keySet().forEach(id -> effects.put(id, new ArrayList<>()));
        stored.forEach(effect ->
                effects.computeIfAbsent(effect.id(), id -> new ArrayList<>()).add(effect.name()));
        effects.keySet().removeAll(excluded);
        List<String> found = new ArrayList<>();
        effects.forEach((id, names) -> {
            Collections.sort(names);
            Outcome outcome = outcomes.getOrDefault(id, Outcome.ABORTED);
            boolean correct = switch (outcome) {
                case ACKNOWLEDGED -> names.equals(complete);
                case ABORTED -> names.isEmpty();
                case UNKNOWN -> names.equals(complete) || names.isEmpty();
            };
            if (!correct) {
                found.add(id + " is " + outcome + " and has " + names);
            }
        });
        return found;
    }
}
