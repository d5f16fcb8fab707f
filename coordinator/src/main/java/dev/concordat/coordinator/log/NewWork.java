package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Document;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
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
                || (command instanceof Command.ReportCall report && report.veto() == null)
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

    /**
     * Whether the command may store more than a fixed amount for what the state already holds. One that is not new work may use half
     * of the memory reserve, because it helps to finish other work.
     */
    public static boolean growsState(Command command, CoordinatorState state) {
        return switch (command) {
            case Command.DecideCommit commit -> addsBranches(state, commit.id(), commit.branches());
            case Command.DecideAbort abort -> addsBranches(state, abort.id(), abort.branches());
            case Command.Suspend suspend -> addsBranches(state, suspend.id(), suspend.branches());
            case Command.CancelTurn cancel -> addsBranches(state, cancel.id(), cancel.branches());
            case Command.ReportCall report ->
                startsWork(command) || addsBranches(state, report.id(), report.branches());
            case Command.InquireExpired inquiry -> state.table().find(inquiry.id()) == null;
            case Command.Register registration -> !isRenewal(registration, state) && !isAwaited(registration, state);
            // Only the writer of a document can tell progress from growth, and so checks the memory itself.
            case Command.WriteDocument other -> startsWork(command);
            case Command.Begin other -> startsWork(command);
            case Command.Enlist other -> startsWork(command);
            case Command.Resume other -> startsWork(command);
            case Command.Locking other -> startsWork(command);
            case Command.AbortIfExpired other -> false;
            case Command.Acknowledge other -> false;
            case Command.ReportHazard other -> false;
            case Command.ReportFailure other -> false;
            case Command.Retry other -> false;
            case Command.Resolve other -> false;
            case Command.Deregister other -> false;
            case Command.ReportReach other -> false;
            case Command.AdoptPolicy other -> false;
            case Command.AnnounceNode other -> false;
            case Command.ForgetNode other -> false;
            case Command.RaiseLevel other -> false;
            case Command.RecordAction other -> false;
            case Command.RewindTime other -> false;
            case Command.AdvanceTime other -> false;
        };
    }

    private static boolean addsBranches(CoordinatorState state, TransactionId id, List<BranchSpec> branches) {
        GlobalTransaction known = state.table().find(id);
        return known == null
                || branches.stream().anyMatch(branch -> known.branches().find(branch.branch()) == null);
    }

    private static boolean isRenewal(Command.Register registration, CoordinatorState state) {
        Instance known = state.directory().find(registration.participant(), registration.instance());
        return known != null
                && known.databases().size() >= registration.databases().size();
    }

    /** Whether a transaction can finish only once an instance of this participant has registered. */
    private static boolean isAwaited(Command.Register registration, CoordinatorState state) {
        ParticipantName participant = registration.participant();
        return state.directory().of(participant).stream().noneMatch(other -> other.isUp(state.now()))
                && state.table().unfinished().stream()
                        .map(state.table()::find)
                        .anyMatch(transaction -> transaction != null
                                && transaction
                                        .branches()
                                        .anyMatch(branch -> branch.participant().equals(participant)));
    }
}
