package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.protocol.internal.Origin;
import org.jspecify.annotations.Nullable;

/**
 * Removes the fields that a cluster cannot store below {@link ClusterNodes#LABELS_LEVEL}. They are only shown to operators, so a
 * rolling upgrade goes on without them.
 */
public final class DisplayFields {

    private DisplayFields() {}

    /** Returns the command as the cluster's active level can write it. */
    public static Command fit(Command command, ClusterNodes nodes) {
        if (nodes.hasLabels()) {
            return command;
        }
        return switch (command) {
            case Command.Begin begin -> remove(begin);
            case Command.DecideCommit commit -> commit.withOrigin(remove(commit.origin()));
            case Command.DecideAbort abort ->
                abort.withOrigin(remove(abort.origin())).by(null);
            case Command.InquireExpired inquiry ->
                new Command.InquireExpired(inquiry.id(), inquiry.branch(), remove(inquiry.origin()));
            case Command.Enlist enlist ->
                new Command.Enlist(enlist.id(), enlist.branch().named(null), enlist.owner());
            case Command.RecordAction action -> action.with(null);
            case Command.Locking locking ->
                locking.operation() instanceof LockOperation.AcquireForTransaction acquire
                        ? new Command.Locking(
                                locking.request(),
                                new LockOperation.AcquireForTransaction(
                                        remove(acquire.begin()), acquire.names(), acquire.maxWait()))
                        : locking;
            default -> command;
        };
    }

    private static Command.Begin remove(Command.Begin begin) {
        return begin.withLabel(null).withOrigin(remove(begin.origin()));
    }

    private static @Nullable Origin remove(@Nullable Origin origin) {
        return origin == null ? null : origin.withLabel(null);
    }
}
