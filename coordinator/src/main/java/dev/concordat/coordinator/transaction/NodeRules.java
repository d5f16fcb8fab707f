package dev.concordat.coordinator.transaction;

/** Stores the nodes' announcements, and raises the feature level when all nodes support it. */
final class NodeRules {

    private NodeRules() {}

    static Transition announce(CoordinatorState state, Command.AnnounceNode command) {
        if (!state.nodes().hasRoomFor(command.node().node())) {
            return state.rejected(new Rejection.DirectoryFull());
        }
        return state.withNodes(state.nodes().with(command.node())).noted();
    }

    static Transition forget(CoordinatorState state, Command.ForgetNode command) {
        return state.withNodes(state.nodes().without(command.node())).noted();
    }

    /** Checks the current announcements again, because the proposer may have seen an older state. */
    static Transition raise(CoordinatorState state, Command.RaiseLevel command) {
        boolean all = state.nodes().levelOfAll(command.members()) >= command.level();
        return all && command.level() > state.nodes().level()
                ? RetentionRules.keepHolders(state.withNodes(state.nodes().raisedTo(command.level())))
                        .noted()
                : state.noted();
    }
}
