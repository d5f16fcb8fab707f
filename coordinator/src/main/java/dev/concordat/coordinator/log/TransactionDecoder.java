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
import dev.concordat.coordinator.transaction.Branches;
import dev.concordat.coordinator.transaction.Committed;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.DeliveryRecord;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Outline;
import dev.concordat.coordinator.transaction.SummaryBlock;
import dev.concordat.coordinator.transaction.Timeline;
import dev.concordat.coordinator.transaction.TransactionEvent;
import dev.concordat.coordinator.transaction.TransactionKind;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.util.Map;

/** Decodes the transactions of a snapshot. A value unknown to this version is an error and is never skipped. */
final class TransactionDecoder {

    private TransactionDecoder() {}

    /**
     * Decodes a full transaction.
     *
     * @throws UnreadableLogException if it contains an unknown value
     */
    static GlobalTransaction decode(TransactionRecord from) {
        Header header = new Header(
                new TransactionId(from.getId()),
                from.hasName() ? ValueCodec.intern(from.getName()) : null,
                from.hasDeadlineMillis() ? new LogTime(from.getDeadlineMillis()) : null,
                from.hasOwner() ? ValueCodec.intern(from.getOwner()) : null,
                from.hasTrace() ? TraceParent.parse(from.getTrace()) : null,
                decode(from.getKind()),
                from.getCalls(),
                from.hasInitiator() ? ValueCodec.intern(from.getInitiator()) : null,
                from.hasLabel() ? Label.of(from.getLabel()) : null,
                from.hasOperatorAbort() ? ActionCodec.decode(from.getOperatorAbort()) : null);
        Branches branches = new Branches(ValueCodec.mapAll(from.getBranchesList(), TransactionDecoder::decode));
        Timeline timeline = new Timeline(ValueCodec.mapAll(from.getTimelineList(), TransactionDecoder::decode));
        return switch (from.getPhaseCase()) {
            case ACTIVE -> active(from.getActive(), header, branches, timeline);
            case COMMITTING ->
                new Committing(header, new LogTime(from.getCommitting().getDecidedAtMillis()), branches, timeline);
            case ABORTING -> aborting(from.getAborting(), header, branches, timeline);
            case COMMITTED -> committed(from.getCommitted(), header, branches, timeline);
            case ABORTED -> aborted(from.getAborted(), header, branches, timeline);
            case PHASE_NOT_SET -> throw ValueCodec.unknown("phase of a transaction");
        };
    }

    /**
     * Decodes a block of summaries.
     *
     * @param shared the outlines of the snapshot's earlier blocks, which this block reuses and extends
     * @throws UnreadableLogException if it contains an unknown value
     */
    static SummaryBlock decode(EndedRecord from, Map<Outline, Outline> shared) {
        long[] ids = from.getIdsList().stream().mapToLong(Long::longValue).toArray();
        long[] times = from.getTimesList().stream().mapToLong(Long::longValue).toArray();
        for (int i = 1; i < times.length; i += 2) {
            times[i] += times[i - 1];
        }
        return SummaryBlock.of(
                ids,
                times,
                from.getKindsList().stream().mapToInt(Integer::intValue).toArray(),
                from.getOutlinesList().stream()
                        .map(outline -> shared.computeIfAbsent(decode(outline), first -> first))
                        .toList(),
                from.getLabelsList().stream().mapToLong(Long::longValue).toArray());
    }

    private static Outline decode(OutlineRecord from) {
        return new Outline(
                from.hasName() ? ValueCodec.intern(from.getName()) : null,
                from.hasOwner() ? ValueCodec.intern(from.getOwner()) : null,
                from.hasReason() ? ValueCodec.decode(from.getReason()) : null,
                new Branches(from.getBranchesList().stream()
                        .map(TransactionDecoder::decode)
                        .toList()),
                decode(from.getKind()),
                from.getCalls(),
                from.hasInitiator() ? ValueCodec.intern(from.getInitiator()) : null,
                from.hasOperatorAbort() ? ActionCodec.decode(from.getOperatorAbort()) : null,
                from.hasAbortDetail() ? from.getAbortDetail() : null);
    }

    private static Active active(TransactionRecord.Active from, Header header, Branches branches, Timeline timeline) {
        return new Active(
                header,
                branches,
                timeline,
                from.hasTurn() ? TurnCodec.decode(from.getTurn()) : null,
                from.hasCalls() ? CallCodec.decode(from.getCalls()) : null);
    }

    private static Aborting aborting(
            TransactionRecord.Aborting from, Header header, Branches branches, Timeline timeline) {
        return new Aborting(
                header,
                ValueCodec.decode(from.getReason()),
                new LogTime(from.getDecidedAtMillis()),
                branches,
                timeline);
    }

    private static Committed committed(
            TransactionRecord.Committed from, Header header, Branches branches, Timeline timeline) {
        return new Committed(
                header,
                new LogTime(from.getDecidedAtMillis()),
                new LogTime(from.getCompletedAtMillis()),
                branches,
                timeline);
    }

    private static Aborted aborted(
            TransactionRecord.Aborted from, Header header, Branches branches, Timeline timeline) {
        return new Aborted(
                header,
                ValueCodec.decode(from.getReason()),
                new LogTime(from.getDecidedAtMillis()),
                new LogTime(from.getCompletedAtMillis()),
                branches,
                timeline);
    }

    private static Branch decode(BranchRecord from) {
        DeliveryRecord delivery = new DeliveryRecord(
                from.getAttempts(),
                from.hasLastError() ? ValueCodec.intern(from.getLastError()) : null,
                from.hasNextAttemptAtMillis() ? new LogTime(from.getNextAttemptAtMillis()) : null,
                from.hasAcknowledgedAtMillis() ? new LogTime(from.getAcknowledgedAtMillis()) : null);
        return new Branch(
                BranchSpecCache.decode(from.getSpec()),
                decode(from.getState()),
                delivery,
                from.hasResolution() ? ValueCodec.decode(from.getResolution()) : null);
    }

    private static TransactionEvent decode(EventRecord from) {
        return new TransactionEvent(
                new LogTime(from.getAtMillis()), decode(from.getKind()), from.hasDetail() ? from.getDetail() : null);
    }

    private static TransactionKind decode(TransactionKindRecord kind) {
        return switch (kind) {
            case TRANSACTION_KIND_UNSPECIFIED -> TransactionKind.ORDINARY;
            case TRANSACTION_KIND_SAGA -> TransactionKind.SAGA;
            case TRANSACTION_KIND_LONG_SAGA -> TransactionKind.LONG_SAGA;
            case UNRECOGNIZED -> throw ValueCodec.unknown("kind of a transaction");
        };
    }

    private static BranchState decode(BranchStateRecord state) {
        return switch (state) {
            case BRANCH_STATE_ENLISTED -> BranchState.ENLISTED;
            case BRANCH_STATE_PREPARED -> BranchState.PREPARED;
            case BRANCH_STATE_READ_ONLY -> BranchState.READ_ONLY;
            case BRANCH_STATE_COMMITTED -> BranchState.COMMITTED;
            case BRANCH_STATE_ABORTED -> BranchState.ABORTED;
            case BRANCH_STATE_HAZARD -> BranchState.HAZARD;
            case BRANCH_STATE_RESOLVED -> BranchState.RESOLVED;
            case BRANCH_STATE_UNSPECIFIED, UNRECOGNIZED -> throw ValueCodec.unknown("state of a branch");
        };
    }

    private static TransactionEvent.Kind decode(EventKindRecord kind) {
        return switch (kind) {
            case EVENT_KIND_BEGUN -> TransactionEvent.Kind.BEGUN;
            case EVENT_KIND_BRANCH_ENLISTED -> TransactionEvent.Kind.BRANCH_ENLISTED;
            case EVENT_KIND_BRANCH_VOTED -> TransactionEvent.Kind.BRANCH_VOTED;
            case EVENT_KIND_CALL_REPORTED -> TransactionEvent.Kind.CALL_REPORTED;
            case EVENT_KIND_SUSPENDED -> TransactionEvent.Kind.SUSPENDED;
            case EVENT_KIND_RESUMED -> TransactionEvent.Kind.RESUMED;
            case EVENT_KIND_TURN_CANCELLED -> TransactionEvent.Kind.TURN_CANCELLED;
            case EVENT_KIND_COMMIT_DECIDED -> TransactionEvent.Kind.COMMIT_DECIDED;
            case EVENT_KIND_ABORT_DECIDED -> TransactionEvent.Kind.ABORT_DECIDED;
            case EVENT_KIND_BRANCH_ACKNOWLEDGED -> TransactionEvent.Kind.BRANCH_ACKNOWLEDGED;
            case EVENT_KIND_BRANCH_HAZARD -> TransactionEvent.Kind.BRANCH_HAZARD;
            case EVENT_KIND_RETRY_REQUESTED -> TransactionEvent.Kind.RETRY_REQUESTED;
            case EVENT_KIND_BRANCH_RESOLVED -> TransactionEvent.Kind.BRANCH_RESOLVED;
            case EVENT_KIND_COMPLETED -> TransactionEvent.Kind.COMPLETED;
            case EVENT_KIND_UNSPECIFIED, UNRECOGNIZED -> throw ValueCodec.unknown("kind of an event");
        };
    }
}
