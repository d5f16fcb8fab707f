package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.runtime.CutOrders.Consent;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Chooses the instances for a cut, and rejects a cut that cannot succeed before it pauses any writer. Pure. */
record CutCheck(Observation node, Function<String, Consent> consents) {

    private static final Duration MAX_COMMIT_AGE = Duration.ofSeconds(1);

    /** The drain scans the unfinished transactions while writers wait. */
    private static final int MAX_UNFINISHED = 50_000;

    sealed interface Result permits CutScope, CutFailure {}

    Result check(CutCall.Queued call) {
        Map<String, String> exporters = new TreeMap<>();
        for (String name : candidates(call)) {
            List<Instance> running = running(name, call instanceof CutCall.Take take ? take.pin() : null);
            Optional<Instance> exporter = running.stream()
                    .filter(instance -> consentOf(instance) == Consent.GIVEN)
                    // On MySQL only the exporter can read the snapshot, so other instances must be able to reach it.
                    .min(Comparator.comparing(instance -> instance.url().isEmpty()));
            boolean named = call.participants().contains(name);
            if (exporter.isPresent()) {
                exporters.put(name, exporter.get().address());
            } else if (running.isEmpty()) {
                // A participant need not use every gated cluster. The cut checks that it is gated in those that it
                // uses.
                if (named && call instanceof CutCall.Take) {
                    return CutFailure.permanent("Participant '" + name
                            + "' has no running instance in this cluster: check the name, or start it.");
                }
            } else if (running.stream().allMatch(instance -> consentOf(instance) == Consent.NOT_POLLING)) {
                return CutFailure.retryable(
                        "Participant '" + name + "' is not polling the coordinators: try again when it is up.");
            } else if (named) {
                return CutFailure.permanent("Participant '" + name
                        + "' has not consented to snapshots: set concordat.participant.snapshots=true there."
                        + " It must poll for orders, and its starter and all coordinators must support snapshots.");
            }
        }
        return exporters.isEmpty() && call instanceof CutCall.Take
                ? CutFailure.permanent(
                        "No running participant has consented to snapshots: set concordat.participant.snapshots=true in the services.")
                : checkSharedDatabases(exporters);
    }

    private Set<String> candidates(CutCall.Queued call) {
        Set<String> names = new TreeSet<>(call.participants());
        if (names.remove(CutRequest.ALL)) {
            node.state().directory().instances().keySet().forEach(name -> names.add(name.value()));
        }
        return names;
    }

    private List<Instance> running(String name, CutRequest.@Nullable Pin pin) {
        return node.state().directory().of(new ParticipantName(name)).stream()
                .filter(instance -> instance.isUp(node.state().now()))
                .filter(instance -> pin == null
                        || !pin.participant().equals(name)
                        || pin.channel().equals(instance.channel()))
                .toList();
    }

    private Consent consentOf(Instance instance) {
        return instance.channel() == null ? Consent.WITHHELD : consents.apply(instance.address());
    }

    private Result checkSharedDatabases(Map<String, String> exporters) {
        Set<DatabaseRef> databases = new HashSet<>();
        exporters
                .keySet()
                .forEach(name -> running(name, null).forEach(instance -> databases.addAll(instance.databases())));
        Set<String> writers = new TreeSet<>(exporters.keySet());
        for (Map<String, Instance> instances :
                node.state().directory().instances().values()) {
            for (Instance other : instances.values()) {
                String name = other.participant().value();
                if (!exporters.containsKey(name) && !Collections.disjoint(databases, other.databases())) {
                    if (other.isUp(node.state().now())) {
                        return CutFailure.permanent("Participant '" + name
                                + "' is not named, but shares a database with one of " + exporters.keySet()
                                + ": name it too, and set concordat.participant.snapshots=true there.");
                    }
                    writers.add(name);
                }
            }
        }
        return checkBacklog(new CutScope(exporters, writers, withKnownDatabasesExcept(writers)));
    }

    private Set<String> withKnownDatabasesExcept(Set<String> writers) {
        Set<String> names = new TreeSet<>();
        node.state().directory().instances().forEach((name, instances) -> {
            if (!instances.isEmpty()
                    && instances.values().stream()
                            .noneMatch(instance -> instance.databases().isEmpty())) {
                names.add(name.value());
            }
        });
        names.removeAll(writers);
        return names;
    }

    private Result checkBacklog(CutScope scope) {
        if (node.state().table().unfinished().size() > MAX_UNFINISHED) {
            return CutFailure.permanent(
                    "More than " + MAX_UNFINISHED + " transactions are unfinished: try again when they are delivered.");
        }
        LogTime overdue = node.state().now().minus(MAX_COMMIT_AGE);
        for (CutScope.OpenBranch open : scope.openBranches(node.state())) {
            if (open.branch().state() == BranchState.HAZARD) {
                return CutFailure.permanent("Participant '" + open.branch().participant()
                        + "' has a hazard (heuristic outcome) in transaction "
                        + open.transaction().id() + ": an operator must resolve it.");
            }
            if (open.transaction().decidedAt().isBefore(overdue) && !open.isExecuted(node)) {
                return CutFailure.retryable(
                        "Participant '" + open.branch().participant() + "' has not executed the commit of transaction "
                                + open.transaction().id() + " for over a second: check its database, and try again.");
            }
        }
        return scope;
    }
}
