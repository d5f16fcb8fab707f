package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.runtime.ReservedNames;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Outage;
import dev.concordat.coordinator.transaction.Undelivered;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The participants that have an instance or an in-doubt branch, sorted by name. */
record ParticipantsView(List<ParticipantView> participants) {

    /**
     * A participant.
     *
     * @param inDoubt number of branches that are prepared, hazards (heuristic outcomes), or awaiting an abort order
     * @param circuit {@code open} while the leader cannot reach it, else {@code closed}; the same on every node
     */
    record ParticipantView(String participant, List<InstanceView> instances, int inDoubt, String circuit) {}

    /**
     * An instance.
     *
     * @param url empty if it polls and has no web server
     * @param channel present if it polls for its orders
     */
    record InstanceView(
            String instance,
            String url,
            boolean up,
            Instant expiresAt,
            @Nullable String channel) {}

    /**
     * Builds the view from the state.
     *
     * @param nodeTime this node's time, because leases expire even while nothing is written and log time does not advance
     */
    static ParticipantsView of(CoordinatorState state, Instant nodeTime) {
        LogTime now = LogTime.max(state.now(), new LogTime(nodeTime.toEpochMilli()));
        SortedMap<ParticipantName, Integer> inDoubt = inDoubt(state);
        state.directory().instances().keySet().forEach(name -> inDoubt.putIfAbsent(name, 0));
        inDoubt.keySet().removeIf(ReservedNames::contains);
        return new ParticipantsView(inDoubt.entrySet().stream()
                .map(entry -> new ParticipantView(
                        entry.getKey().value(),
                        state.directory().of(entry.getKey()).stream()
                                .map(instance -> view(instance, now))
                                .toList(),
                        entry.getValue(),
                        circuit(state.directory().outageOf(entry.getKey())).wireName()))
                .toList());
    }

    /** Filters the view for the caller: a viewer sees all participants, and a participant only itself. */
    ParticipantsView visibleTo(Caller caller) {
        return caller.hasAnyRole(Role.VIEWER)
                ? this
                : new ParticipantsView(participants.stream()
                        .filter(view -> caller.mayActAs(view.participant()))
                        .toList());
    }

    private static InstanceView view(Instance instance, LogTime now) {
        return new InstanceView(
                instance.instance(),
                instance.url(),
                instance.isUp(now),
                instance.expiresAt().instant(),
                instance.channel());
    }

    private static SortedMap<ParticipantName, Integer> inDoubt(CoordinatorState state) {
        SortedMap<ParticipantName, Integer> counts = new TreeMap<>();
        for (TransactionId id : state.table().unfinished()) {
            GlobalTransaction transaction = state.table().find(id);
            Undelivered part = Undelivered.partOf(transaction);
            if (part != null) {
                transaction = part;
            }
            if (transaction == null) {
                continue;
            }
            for (Branch branch : transaction.branches().all()) {
                if (isInDoubt(transaction, branch)) {
                    counts.merge(branch.participant(), 1, Integer::sum);
                }
            }
        }
        return counts;
    }

    /** Whether the branch may hold resources in its database until it receives an order or an operator checks it. */
    private static boolean isInDoubt(GlobalTransaction transaction, Branch branch) {
        if (transaction instanceof Undelivered open && open.blockerOf(branch) != null) {
            return false;
        }
        return switch (branch.state()) {
            case PREPARED, HAZARD -> true;
            case ENLISTED -> transaction instanceof Undelivered;
            case READ_ONLY, COMMITTED, ABORTED, RESOLVED -> false;
        };
    }

    private static CircuitState circuit(@Nullable Outage outage) {
        return outage == null ? CircuitState.CLOSED : CircuitState.OPEN;
    }
}
