package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Document;
import dev.concordat.coordinator.transaction.LockOperation;
import java.util.List;

/**
 * Identifies the commands that start work which has to be finished later. They are rejected while space is low.
 * Commands that finish existing work are still accepted: acknowledgements, aborts, deadlines, leases and operator
 * actions.
 */
public final class NewWork {

    private NewWork() {}

    public static boolean startsWork(Command command) {
        return command instanceof Command.Begin
                || command instanceof Command.Enlist
                || command instanceof Command.Resume
                || command instanceof Command.DecideCommit
                || (command instanceof Command.WriteDocument write && write.expectedVersion() == Document.ABSENT)
                || (command instanceof Command.Locking locking && locking.operation() instanceof LockOperation.Acquire);
    }

    /**
     * Whether the command is new work when only memory is low. Committing a known transaction is not, because it frees
     * memory.
     */
    public static boolean takesMemory(Command command, CoordinatorState state) {
        boolean commitsKnownTransaction =
                command instanceof Command.DecideCommit commit && state.table().find(commit.id()) != null;
        return startsWork(command) && !commitsKnownTransaction;
    }

    public static boolean startsWork(List<Command> commands) {
        return commands.stream().anyMatch(NewWork::startsWork);
    }
}
