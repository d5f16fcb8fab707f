package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.NewWork;
import dev.concordat.coordinator.log.Replica;
import dev.concordat.coordinator.log.UnreadableLogException;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import java.time.InstantSource;
import java.util.OptionalLong;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Processes an entry on the leader before it is appended: adds the leader's timestamp (R4), and rejects entries that
 * must not get into the log. Thread-safe.
 */
final class EntryPreprocessor {

    private final InstantSource clock;
    private final NodeVitals vitals;
    private final Replica replica;
    private final ForwardingTracker forwardingTracker;

    EntryPreprocessor(InstantSource clock, NodeVitals vitals, Replica replica, ForwardingTracker forwardingTracker) {
        this.clock = clock;
        this.vitals = vitals;
        this.replica = replica;
        this.forwardingTracker = forwardingTracker;
    }

    /** Returns the context of the entry to append, or a context that carries the reason for rejecting it. */
    TransactionContext process(RaftClientRequest request, StateMachine machine) {
        boolean confirmed = !(clock instanceof ClusterClock cluster) || cluster.awaitConfirmation();
        byte[] stamp = EntryCodec.timeStamp(new LogTime(clock.millis()));
        ByteString stamped = request.getMessage().getContent().concat(ByteString.copyFrom(stamp));
        TransactionContext.Builder context = TransactionContext.newBuilder()
                .setStateMachine(machine)
                .setClientRequest(request)
                .setLogData(stamped);
        if (!confirmed) {
            // A wrong clock would move log time for good. With the old log time, a lease or lock would expire at once.
            RaftGroupMemberId leader = RaftGroupMemberId.valueOf(request.getServerId(), request.getRaftGroupId());
            return reject(context.build(), new LeaderNotReadyException(leader));
        }
        try {
            LogEntry entry = EntryCodec.decode(stamped.asReadOnlyByteBuffer());
            for (LogEntry part : entry.parts()) {
                if (!replica.isLocal(part)) {
                    forwardingTracker.recordForwarded(
                            RaftPeerId.valueOf(part.origin()),
                            part.commands().stream().anyMatch(EntryPreprocessor::isTransactional));
                }
            }
            @Nullable String shortage = vitals.shortage();
            return shortage != null
                            && entry.parts().stream()
                                    .flatMap(part -> part.commands().stream())
                                    .anyMatch(this::needsFreeSpace)
                    ? reject(context.build(), new NoSpaceException(shortage, vitals.areAllDisksLow()))
                    : context.setStateMachineContext(entry).build();
        } catch (UnreadableLogException e) {
            // Once in the log, the entry would halt every node that cannot read it.
            return reject(context.build(), e);
        }
    }

    /** Returns this node's own clock, without any correction by the other nodes. */
    long systemMillis() {
        return clock instanceof ClusterClock cluster ? cluster.systemMillis() : clock.millis();
    }

    /** Returns the time that this node has agreed with a majority, if it has. */
    OptionalLong agreedMillis() {
        return clock instanceof ClusterClock cluster ? cluster.agreedMillis() : OptionalLong.empty();
    }

    private boolean needsFreeSpace(Command command) {
        CoordinatorState state = replica.applied().state();
        NodeVitals.Heap heap = vitals.heap();
        return (vitals.isDiskLow() ? NewWork.startsWork(command) : NewWork.takesMemory(command, state))
                || (heap != null && heap.isReserveHalfUsed() && NewWork.growsState(command, state));
    }

    private static boolean isTransactional(Command command) {
        return NewWork.startsWork(command) || command instanceof Command.DecideAbort;
    }

    /** Whether this node has disk space for new work. */
    boolean hasFreeSpace() {
        return !vitals.isDiskLow();
    }

    /** Records that the entry may be in this node's log from now on. */
    void beforeAppend(TransactionContext transaction) {
        if (transaction.getStateMachineContext() instanceof LogEntry entry) {
            entry.parts().forEach(replica::markAppended);
        }
    }

    private static TransactionContext reject(TransactionContext context, Exception reason) {
        context.setException(reason);
        return context;
    }
}
