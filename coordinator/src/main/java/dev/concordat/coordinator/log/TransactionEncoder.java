package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.BranchRecord;
import dev.concordat.coordinator.log.wire.BranchStateRecord;
import dev.concordat.coordinator.log.wire.EndedRecord;
import dev.concordat.coordinator.log.wire.EventKindRecord;
import dev.concordat.coordinator.log.wire.EventRecord;
import dev.concordat.coordinator.log.wire.OutlineRecord;
import dev.concordat.coordinator.log.wire.TransactionKindRecord;
import dev.concordat.coordinator.log.wire.TransactionRecord;
import dev.concordat.coordinator.transaction.Aborted;
import dev.concordat.coordinator.transaction.Aborting;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.DeliveryRecord;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Outline;
import dev.concordat.coordinator.transaction.SummaryBlock;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.coordinator.transaction.TransactionKind;
import java.util.Optional;

/** Encodes transactions for a snapshot. The inverse of {@link TransactionDecoder}. */
final class TransactionEncoder {

    private TransactionEncoder() {}

    static TransactionRecord encode(GlobalTransaction transaction) {
        TransactionRecord.Builder builder = TransactionRecord.newBuilder();
        addHeader(transaction.header(), builder);
        transaction.branches().all().forEach(branch -> builder.addBranches(encode(branch)));
        transaction.timeline().events().forEach(event -> builder.addTimeline(encode(event)));
        switch (transaction) {
            case Active phase -> builder.setActive(encodePhase(phase));
            case Committing phase ->
                builder.setCommitting(TransactionRecord.Committing.newBuilder()
                        .setDecidedAtMillis(phase.decidedAt().millis()));
            case Aborting phase ->
                builder.setAborting(TransactionRecord.Aborting.newBuilder()
                        .setReason(ValueCodec.encode(phase.reason()))
                        .setDecidedAtMillis(phase.decidedAt().millis()));
            case Committed phase ->
                builder.setCommitted(TransactionRecord.Committed.newBuilder()
                        .setDecidedAtMillis(phase.decidedAt().millis())
                        .setCompletedAtMillis(phase.completedAt().millis()));
            case Aborted phase ->
                builder.setAborted(TransactionRecord.Aborted.newBuilder()
                        .setReason(ValueCodec.encode(phase.reason()))
                        .setDecidedAtMillis(phase.decidedAt().millis())
                        .setCompletedAtMillis(phase.completedAt().millis()));
        }
        return builder.build();
    }

    private static TransactionRecord.Active.Builder encodePhase(Active active) {
        TransactionRecord.Active.Builder builder = TransactionRecord.Active.newBuilder();
        Optional.ofNullable(active.storedTurn()).map(TurnCodec::encode).ifPresent(builder::setTurn);
        Optional.ofNullable(active.calls()).map(CallCodec::encode).ifPresent(builder::setCalls);
        return builder;
    }

    static EndedRecord encode(SummaryBlock block) {
        EndedRecord.Builder builder = EndedRecord.newBuilder();
        for (Outline outline : block.outlines()) {
            builder.addOutlines(encode(outline));
        }
        block.labels().forEach(builder::addLabels);
        block.ids().forEach(builder::addIds);
        long[] times = block.times().toArray();
        for (int i = 0; i < times.length; i += 2) {
            builder.addTimes(times[i]).addTimes(times[i + 1] - times[i]);
        }
        block.outlineIndexes().forEach(builder::addKinds);
        return builder.build();
    }

    private static OutlineRecord encode(Outline outline) {
        OutlineRecord.Builder builder =
                OutlineRecord.newBuilder().setKind(encode(outline.kind())).setCalls(outline.calls());
        Optional.ofNullable(outline.name()).ifPresent(builder::setName);
        Optional.ofNullable(outline.initiator()).ifPresent(builder::setInitiator);
        Optional.ofNullable(outline.operatorAbort()).map(ActionCodec::encode).ifPresent(builder::setOperatorAbort);
        Optional.ofNullable(outline.abortDetail()).ifPresent(builder::setAbortDetail);
        Optional.ofNullable(outline.owner()).ifPresent(builder::setOwner);
        Optional.ofNullable(outline.reason()).map(ValueCodec::encode).ifPresent(builder::setReason);
        outline.branches().all().forEach(branch -> builder.addBranches(encode(branch)));
        return builder.build();
    }

    private static void addHeader(Header header, TransactionRecord.Builder builder) {
        builder.setId(header.id().value()).setKind(encode(header.kind())).setCalls(header.calls());
        Optional.ofNullable(header.name()).ifPresent(builder::setName);
        Optional.ofNullable(header.initiator()).ifPresent(builder::setInitiator);
        Optional.ofNullable(header.deadline()).map(LogTime::millis).ifPresent(builder::setDeadlineMillis);
        Optional.ofNullable(header.label()).map(Label::text).ifPresent(builder::setLabel);
        Optional.ofNullable(header.operatorAbort()).map(ActionCodec::encode).ifPresent(builder::setOperatorAbort);
        Optional.ofNullable(header.owner()).ifPresent(builder::setOwner);
        Optional.ofNullable(header.trace()).map(Object::toString).ifPresent(builder::setTrace);
    }

    private static BranchRecord encode(Branch branch) {
        DeliveryRecord delivery = branch.delivery();
        BranchRecord.Builder builder = BranchRecord.newBuilder()
                .setSpec(ValueCodec.encode(branch.spec()))
                .setState(encode(branch.state()))
                .setAttempts(delivery.attempts());
        Optional.ofNullable(delivery.lastError()).ifPresent(builder::setLastError);
        Optional.ofNullable(delivery.nextAttemptAt()).map(LogTime::millis).ifPresent(builder::setNextAttemptAtMillis);
        Optional.ofNullable(delivery.acknowledgedAt()).map(LogTime::millis).ifPresent(builder::setAcknowledgedAtMillis);
        Optional.ofNullable(branch.resolution()).map(ValueCodec::encode).ifPresent(builder::setResolution);
        return builder.build();
    }

    private static EventRecord encode(TransactionEvent event) {
        EventRecord.Builder builder =
                EventRecord.newBuilder().setAtMillis(event.at().millis()).setKind(encode(event.kind()));
        Optional.ofNullable(event.detail()).ifPresent(builder::setDetail);
        return builder.build();
    }

    private static TransactionKindRecord encode(TransactionKind kind) {
        return switch (kind) {
            case ORDINARY -> TransactionKindRecord.TRANSACTION_KIND_UNSPECIFIED;
            case SAGA -> TransactionKindRecord.TRANSACTION_KIND_SAGA;
            case LONG_SAGA -> TransactionKindRecord.TRANSACTION_KIND_LONG_SAGA;
        };
    }

    private static BranchStateRecord encode(BranchState state) {
        return switch (state) {
            case ENLISTED -> BranchStateRecord.BRANCH_STATE_ENLISTED;
            case PREPARED -> BranchStateRecord.BRANCH_STATE_PREPARED;
            case READ_ONLY -> BranchStateRecord.BRANCH_STATE_READ_ONLY;
            case COMMITTED -> BranchStateRecord.BRANCH_STATE_COMMITTED;
            case ABORTED -> BranchStateRecord.BRANCH_STATE_ABORTED;
            case HAZARD -> BranchStateRecord.BRANCH_STATE_HAZARD;
            case RESOLVED -> BranchStateRecord.BRANCH_STATE_RESOLVED;
        };
    }

    private static EventKindRecord encode(TransactionEvent.Kind kind) {
        return switch (kind) {
            case BEGUN -> EventKindRecord.EVENT_KIND_BEGUN;
            case BRANCH_ENLISTED -> EventKindRecord.EVENT_KIND_BRANCH_ENLISTED;
            case BRANCH_VOTED -> EventKindRecord.EVENT_KIND_BRANCH_VOTED;
            case CALL_REPORTED -> EventKindRecord.EVENT_KIND_CALL_REPORTED;
            case SUSPENDED -> EventKindRecord.EVENT_KIND_SUSPENDED;
            case RESUMED -> EventKindRecord.EVENT_KIND_RESUMED;
            case TURN_CANCELLED -> EventKindRecord.EVENT_KIND_TURN_CANCELLED;
            case COMMIT_DECIDED -> EventKindRecord.EVENT_KIND_COMMIT_DECIDED;
            case ABORT_DECIDED -> EventKindRecord.EVENT_KIND_ABORT_DECIDED;
            case BRANCH_ACKNOWLEDGED -> EventKindRecord.EVENT_KIND_BRANCH_ACKNOWLEDGED;
            case BRANCH_HAZARD -> EventKindRecord.EVENT_KIND_BRANCH_HAZARD;
            case RETRY_REQUESTED -> EventKindRecord.EVENT_KIND_RETRY_REQUESTED;
            case BRANCH_RESOLVED -> EventKindRecord.EVENT_KIND_BRANCH_RESOLVED;
            case COMPLETED -> EventKindRecord.EVENT_KIND_COMPLETED;
        };
    }
}
