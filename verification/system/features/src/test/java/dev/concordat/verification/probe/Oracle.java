package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Findings.Decision;
import dev.concordat.verification.probe.History.GlobalScope;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.History.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the atomicity violations of a run: rows that exist against the decision, and rows that the decision requires
 * but are missing. Pure.
 */
final class Oracle {

    private final History history;
    private final Findings findings;

    private Oracle(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
    }

    /**
     * Returns readable descriptions of the violations, or an empty list.
     *
     * @param mustCommit whether the plan contains nothing that could prevent its commit
     */
    static List<String> verify(History history, Findings findings, boolean mustCommit) {
        return new Oracle(history, findings).violations(mustCommit);
    }

    private List<String> violations(boolean mustCommit) {
        List<String> violations = new ArrayList<>();
        findings.prepared().forEach(gid -> violations.add("still prepared: " + gid));
        history.units().stream()
                .filter(unit -> !history.ended().containsKey(unit.number()) && !isInterrupted(unit))
                .forEach(unit -> violations.add("has not ended: " + unit.what()));
        Set<String> known = new HashSet<>();
        Map<Unit, List<History.Write>> unclear = new LinkedHashMap<>();
        for (History.Write write : history.writes()) {
            known.add(write.mark());
            Optional<Unit> cut = cutOff(write.unit());
            if (cut.isPresent()) {
                unclear.computeIfAbsent(cut.get(), unit -> new ArrayList<>()).add(write);
            } else {
                check(write, isRequired(write.unit()), violations);
            }
        }
        unclear.values().forEach(writes -> checkTogether(writes, violations));
        findings.rows().keySet().stream()
                .filter(mark -> !known.contains(mark))
                .forEach(mark -> violations.add("a row that nobody wrote: " + mark));
        history.scopes().forEach((number, scope) -> check(number, scope, mustCommit, violations));
        return violations;
    }

    /**
     * Finds the outermost local transaction, outside any global one, whose outcome was not recorded because its process
     * was killed.
     */
    private Optional<Unit> cutOff(Unit innermost) {
        EnclosingUnits enclosingUnits = EnclosingUnits.of(innermost);
        boolean unclear = enclosingUnits.global() == null
                && enclosingUnits.units().stream().anyMatch(this::isInterrupted)
                && enclosingUnits.units().stream().allMatch(unit -> isInterrupted(unit) || succeeded(unit));
        return unclear
                ? enclosingUnits.units().reversed().stream()
                        .filter(this::isInterrupted)
                        .findFirst()
                : Optional.empty();
    }

    /** Checks that either all of the rows exist or none does. */
    private void checkTogether(List<History.Write> writes, List<String> violations) {
        boolean any = writes.stream().anyMatch(write -> findings.rows().containsKey(write.mark()));
        writes.forEach(write -> check(write, any, violations));
    }

    private boolean isInterrupted(Unit unit) {
        return history.cut().contains(unit.number());
    }

    private void check(History.Write write, boolean expected, List<String> violations) {
        List<Place> places = findings.rows().getOrDefault(write.mark(), List.of());
        if (expected && places.isEmpty()) {
            violations.add("lost: " + describe(write));
        } else if (!expected && !places.isEmpty()) {
            violations.add("left behind: " + describe(write));
        } else if (places.size() > 1) {
            violations.add("there " + places.size() + " times: " + describe(write));
        }
        if (places.stream().anyMatch(place -> !place.equals(write.place()))) {
            violations.add("in another database, " + places + ": " + describe(write));
        }
    }

    private boolean isRequired(Unit innermost) {
        EnclosingUnits enclosingUnits = EnclosingUnits.of(innermost);
        return enclosingUnits.units().stream().allMatch(this::succeeded)
                && (enclosingUnits.global() == null || decision(enclosingUnits.global()) == Decision.COMMITTED);
    }

    private boolean succeeded(Unit unit) {
        return history.ended().getOrDefault(unit.number(), false);
    }

    private @Nullable Decision decision(Unit global) {
        GlobalScope scope = history.scopes().get(global.number());
        return scope == null ? null : findings.decisions().get(scope.transaction());
    }

    private void check(int number, GlobalScope scope, boolean mustCommit, List<String> violations) {
        Decision decision = findings.decisions().get(scope.transaction());
        // If only failed calls had prepared branches, these receive an abort, and no row is missing.
        if (scope.view() == View.RETURNED && decision == Decision.ABORTED && requiresAnyRow(number)) {
            violations.add("returned, but is aborted: " + scope.transaction());
        }
        if (scope.view() == View.RETURNED && decision == null && requiresAnyRow(number)) {
            violations.add("returned, but was never decided, and something was written: " + scope.transaction());
        }
        if (scope.view() == View.FAILED && decision == Decision.COMMITTED) {
            violations.add("failed, but is committed: " + scope.transaction());
        }
        if (mustCommit && scope.view() != View.RETURNED) {
            violations.add("nothing kept it from being committed, but its caller was told " + scope.view() + ": "
                    + scope.transaction());
        }
    }

    /** Whether a commit of this scope would leave any row. */
    private boolean requiresAnyRow(int scope) {
        return history.writes().stream().anyMatch(write -> joins(write.unit(), scope));
    }

    private boolean joins(Unit innermost, int scope) {
        EnclosingUnits enclosingUnits = EnclosingUnits.of(innermost);
        return enclosingUnits.global() != null
                && enclosingUnits.global().number() == scope
                && enclosingUnits.units().stream().allMatch(this::succeeded);
    }

    private static String describe(History.Write write) {
        StringBuilder text = new StringBuilder(write.mark()).append(" in ").append(write.place());
        for (Unit unit = write.unit(); unit != null; unit = unit.parent()) {
            text.append(" < ").append(unit.number()).append(' ').append(unit.what());
        }
        return text.toString();
    }
}
