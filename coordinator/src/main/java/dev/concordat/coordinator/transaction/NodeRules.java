package dev.concordat.coordinator.transaction;

/** Stores the nodes' announcements, and raises the feature level when the given nodes support it. */
final class NodeRules {

    private NodeRules() {}

    static Transition announce(CoordinatorState state, Command.AnnounceNode command) {
        if (!state.nodes().hasCapacityFor(command.node().node())) {
            return state.rejected(new Rejection.DirectoryFull());
        }
        return state.withNodes(state.nodes().with(command.node())).withoutResult();
    }

    static Transition forget(CoordinatorState state, Command.ForgetNode command) {
        CoordinatorState forgotten = state.withNodes(state.nodes().without(command.node()));
        // A node that has removed itself cannot record the result.
        Command.RecordAction removal = state.actions().completed(Command.RecordAction.REMOVE_MEMBER, command.node());
        return removal == null ? forgotten.withoutResult() : OperatorRules.record(forgotten, removal);
    }

    /** Checks the current announcements again, because the proposer may have seen an older state. */
    static Transition raise(CoordinatorState state, Command.RaiseLevel command) {
        boolean supportedByAll = state.nodes().commonLevel(command.members()) >= command.level();
        return supportedByAll && command.level() > state.nodes().level()
                ? RetentionRules.keepHolders(state.withNodes(state.nodes().raisedTo(command.level())))
                        .withoutResult()
                : state.withoutResult();
    }
}
