package dev.concordat.coordinator.transaction;

import java.util.List;

/** Tracks which participants are unreachable, so that every node reports the same. No decision depends on it. */
final class ReachRules {

    private ReachRules() {}

    static Transition report(CoordinatorState state, Command.ReportReach command) {
        InstanceDirectory directory = state.directory();
        Outage known = directory.outageOf(command.participant());
        if (command.outage() == null) {
            return known == null
                    ? state.noted()
                    : new Transition(
                            state.withDirectory(directory.withoutOutage(command.participant())),
                            new Reply.Noted(),
                            List.of(new Effect.BackInReach(command.participant(), known)));
        }
        // A participant may have deregistered while it was being called. Its outage would then never end.
        if (known != null || directory.of(command.participant()).isEmpty()) {
            return state.noted();
        }
        if (directory.outages().size() >= InstanceDirectory.MAX_PARTICIPANTS) {
            return state.rejected(new Rejection.DirectoryFull());
        }
        Outage outage = new Outage(state.now(), DeliveryRecord.cut(command.outage()));
        return new Transition(
                state.withDirectory(directory.with(command.participant(), outage)),
                new Reply.Noted(),
                List.of(new Effect.OutOfReach(command.participant(), outage)));
    }
}
