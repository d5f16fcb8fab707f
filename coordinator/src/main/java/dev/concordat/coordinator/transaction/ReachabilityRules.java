package dev.concordat.coordinator.transaction;

import java.util.List;

/** Tracks which participants are unreachable, so that every node reports the same. No decision depends on it. */
final class ReachabilityRules {

    private ReachabilityRules() {}

    static Transition report(CoordinatorState state, Command.ReportReach command) {
        InstanceDirectory directory = state.directory();
        Outage existing = directory.outageOf(command.participant());
        if (command.outage() == null) {
            return existing == null
                    ? state.withoutResult()
                    : new Transition(
                            state.withDirectory(directory.withoutOutage(command.participant())),
                            new Reply.NoResult(),
                            List.of(new Effect.ParticipantReachable(command.participant(), existing)));
        }
        // A participant may have deregistered while it was being called. Its outage would then never end.
        if (existing != null || directory.of(command.participant()).isEmpty()) {
            return state.withoutResult();
        }
        if (directory.outages().size() >= InstanceDirectory.MAX_PARTICIPANTS) {
            return state.rejected(new Rejection.DirectoryFull());
        }
        Outage outage = new Outage(state.now(), DeliveryRecord.truncate(command.outage()));
        return new Transition(
                state.withDirectory(directory.with(command.participant(), outage)),
                new Reply.NoResult(),
                List.of(new Effect.ParticipantUnreachable(command.participant(), outage)));
    }
}
