package dev.concordat.coordinator.transaction;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maintains the leases of participant instances. */
final class RegistrationRules {

    /** From this feature level on, the expired leases of crashed instances make room for new instances. */
    static final int EVICTION_LEVEL = 9;

    private RegistrationRules() {}

    static Transition register(CoordinatorState state, Command.Register command) {
        InstanceDirectory directory = state.directory().withoutExpiredBefore(command.participant(), state.horizon());
        if (!directory.hasCapacityFor(command.participant(), command.instance())
                && !directory.instances().containsKey(command.participant())) {
            directory = directory.withoutExpiredBefore(state.horizon());
        }
        if (!directory.hasCapacityFor(command.participant(), command.instance())
                && state.nodes().level() >= EVICTION_LEVEL) {
            directory = directory.withoutOldestExpired(command.participant(), state.now());
        }
        if (!directory.hasCapacityFor(command.participant(), command.instance())) {
            return state.rejected(new Rejection.DirectoryFull());
        }
        Instance before = directory.find(command.participant(), command.instance());
        Instance renewed = new Instance(
                command.participant(),
                command.instance(),
                command.url(),
                state.now().plus(command.ttl()),
                command.channel(),
                command.databases());
        boolean wasUp =
                before != null && before.isUp(state.now()) && before.address().equals(renewed.address());
        // Every running instance was checked against the others, so an unchanged renewal has no conflict.
        boolean unchanged = before != null && wasUp && before.databases().equals(renewed.databases());
        Instance conflict = unchanged ? null : conflictOf(renewed, directory, state.now());
        if (conflict != null) {
            return state.rejected(new Rejection.DatabaseConflict(renewed, conflict));
        }
        InstanceDirectory updated = directory.with(renewed);
        if (wasUp || !renewed.isUp(state.now())) {
            return new Transition(state.withDirectory(updated), new Reply.Leased(renewed), List.of());
        }
        return new Transition(
                state.withDirectory(updated.withoutOutage(command.participant())),
                new Reply.Leased(renewed),
                instanceUpEffects(renewed, directory.outageOf(command.participant())));
    }

    /** Returns a running instance that shares no database with this one, so neither could finish the other's branches. */
    private static @Nullable Instance conflictOf(Instance renewed, InstanceDirectory directory, LogTime now) {
        Set<String> databaseIds = new LinkedHashSet<>();
        renewed.databases().forEach(database -> databaseIds.add(database.id()));
        return directory.of(renewed.participant()).stream()
                .filter(other -> other.isUp(now)
                        && !databaseIds.isEmpty()
                        && !other.databases().isEmpty())
                .filter(other -> other.databases().stream().noneMatch(database -> databaseIds.contains(database.id())))
                // One process can register under two names.
                .filter(other -> !other.instance().equals(renewed.instance())
                        && !other.address().equals(renewed.address()))
                .findFirst()
                .orElse(null);
    }

    /** A new registration ends the participant's outage, until a call to it fails again. */
    private static List<Effect> instanceUpEffects(Instance instance, @Nullable Outage endedOutage) {
        Effect up = new Effect.InstanceUp(instance.participant(), instance.address());
        return endedOutage == null
                ? List.of(up)
                : List.of(up, new Effect.ParticipantReachable(instance.participant(), endedOutage));
    }

    static Transition deregister(CoordinatorState state, Command.Deregister command) {
        return state.withDirectory(state.directory().without(command.participant(), command.instance()))
                .withoutResult();
    }
}
