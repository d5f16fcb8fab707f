package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.ParticipantName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maintains the leases of participant instances. */
final class RegistrationRules {

    private RegistrationRules() {}

    static Transition register(CoordinatorState state, Command.Register command) {
        InstanceDirectory directory = state.directory().withoutDeadSince(command.participant(), state.horizon());
        if (!directory.hasRoomFor(command.participant(), command.instance())) {
            directory = directory.withoutDeadSince(state.horizon());
        }
        if (!directory.hasRoomFor(command.participant(), command.instance())) {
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
        for (Instance other : directory.of(command.participant())) {
            // One process can register under two names.
            boolean same = other.instance().equals(command.instance())
                    || other.address().equals(renewed.address());
            if (!same && other.isUp(state.now()) && renewed.conflictsWith(other)) {
                return state.rejected(new Rejection.DatabaseConflict(renewed, other));
            }
        }
        boolean wasUp =
                before != null && before.isUp(state.now()) && before.address().equals(renewed.address());
        InstanceDirectory entered = directory.with(renewed);
        if (wasUp || !renewed.isUp(state.now())) {
            return new Transition(state.withDirectory(entered), new Reply.Leased(renewed), List.of());
        }
        return new Transition(
                state.withDirectory(entered.withoutOutage(command.participant())),
                new Reply.Leased(renewed),
                cameUp(command.participant(), directory.outageOf(command.participant())));
    }

    /** A new registration ends the participant's outage, until a call to it fails again. */
    private static List<Effect> cameUp(ParticipantName participant, @Nullable Outage ended) {
        Effect up = new Effect.InstanceUp(participant);
        return ended == null ? List.of(up) : List.of(up, new Effect.BackInReach(participant, ended));
    }

    static Transition deregister(CoordinatorState state, Command.Deregister command) {
        return state.withDirectory(state.directory().without(command.participant(), command.instance()))
                .noted();
    }
}
