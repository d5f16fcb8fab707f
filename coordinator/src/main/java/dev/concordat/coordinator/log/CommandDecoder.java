package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.BranchSpecRecord;
import dev.concordat.coordinator.log.wire.CommandRecord;
import dev.concordat.coordinator.log.wire.OriginRecord;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import java.util.List;

/** Decodes the commands of a log entry. A kind unknown to this version is an error and is never skipped (S18). */
final class CommandDecoder {

    private CommandDecoder() {}

    /**
     * Decodes one command.
     *
     * @throws UnreadableLogException if its kind, or an enum value in it, is unknown
     */
    static Command decode(CommandRecord from) {
        return switch (from.getKindCase()) {
            case BEGIN -> decode(from.getBegin());
            case ENLIST -> decode(from.getEnlist());
            case REPORT_CALL -> CallCodec.decode(from.getReportCall());
            case SUSPEND -> TurnCodec.decode(from.getSuspend());
            case RESUME -> TurnCodec.decode(from.getResume());
            case CANCEL_TURN -> TurnCodec.decode(from.getCancelTurn());
            case DECIDE_COMMIT -> decode(from.getDecideCommit());
            case DECIDE_ABORT -> decode(from.getDecideAbort());
            case ABORT_IF_EXPIRED -> decode(from.getAbortIfExpired());
            case INQUIRE_EXPIRED -> decode(from.getInquireExpired());
            case ACKNOWLEDGE -> decode(from.getAcknowledge());
            case REPORT_HAZARD -> decode(from.getReportHazard());
            case REPORT_FAILURE -> decode(from.getReportFailure());
            case RETRY -> decode(from.getRetry());
            case RESOLVE -> decode(from.getResolve());
            case REGISTER -> decode(from.getRegister());
            case DEREGISTER -> decode(from.getDeregister());
            case REPORT_REACH -> decode(from.getReportReach());
            case ADOPT_POLICY -> decode(from.getAdoptPolicy());
            case ANNOUNCE_NODE ->
                new Command.AnnounceNode(
                        ValueCodec.decode(from.getAnnounceNode().getNode()));
            case FORGET_NODE -> new Command.ForgetNode(from.getForgetNode().getNode());
            case RAISE_LEVEL ->
                new Command.RaiseLevel(
                        from.getRaiseLevel().getLevel(), from.getRaiseLevel().getMembersList());
            case RECORD_ACTION -> decode(from.getRecordAction());
            case WRITE_DOCUMENT -> DocumentCodec.decode(from.getWriteDocument());
            case LOCKING -> LockCommandCodec.decode(from.getLocking());
            case REWIND_TIME -> RewindCodec.decode(from.getRewindTime());
            case ADVANCE_TIME -> new Command.AdvanceTime();
            case KIND_NOT_SET -> throw ValueCodec.unknown("kind of a command");
        };
    }

    static Command.Begin decode(CommandRecord.Begin from) {
        return new Command.Begin(
                new TransactionId(from.getTransaction()),
                from.hasName() ? ValueCodec.intern(from.getName()) : null,
                ValueCodec.decode(from.getTimeout()),
                from.hasOwner() ? ValueCodec.intern(from.getOwner()) : null,
                from.getSaga(),
                from.hasTicketHash() ? from.getTicketHash() : null,
                from.hasOrigin() ? decode(from.getOrigin()) : null,
                from.hasHeartbeat() ? TurnCodec.decode(from.getHeartbeat()) : null,
                from.hasLabel() ? from.getLabel() : null);
    }

    private static Command decode(CommandRecord.Enlist from) {
        return new Command.Enlist(
                new TransactionId(from.getTransaction()),
                BranchSpecCache.decode(from.getBranch()),
                from.hasOwner() ? ValueCodec.intern(from.getOwner()) : null);
    }

    private static Command decode(CommandRecord.DecideCommit from) {
        return new Command.DecideCommit(
                new TransactionId(from.getTransaction()),
                decode(from.getBranchesList()),
                from.hasOwner() ? ValueCodec.intern(from.getOwner()) : null,
                from.hasOperator() ? from.getOperator() : null,
                from.hasTrace() ? TraceParent.parse(from.getTrace()) : null,
                from.hasCalls() ? from.getCalls() : null,
                from.hasOrigin() ? decode(from.getOrigin()) : null);
    }

    private static Command decode(CommandRecord.DecideAbort from) {
        return new Command.DecideAbort(
                new TransactionId(from.getTransaction()),
                ValueCodec.decode(from.getReason()),
                from.hasText() ? from.getText() : null,
                decode(from.getBranchesList()),
                from.hasOwner() ? ValueCodec.intern(from.getOwner()) : null,
                from.hasOperator() ? from.getOperator() : null,
                from.hasTrace() ? TraceParent.parse(from.getTrace()) : null,
                from.hasOrigin() ? decode(from.getOrigin()) : null,
                from.hasByOperator() ? ActionCodec.decode(from.getByOperator()) : null);
    }

    private static Command decode(CommandRecord.AbortIfExpired from) {
        return new Command.AbortIfExpired(new TransactionId(from.getTransaction()));
    }

    private static Command decode(CommandRecord.InquireExpired from) {
        return new Command.InquireExpired(
                new TransactionId(from.getTransaction()),
                new BranchId(from.getBranch()),
                from.hasOrigin() ? decode(from.getOrigin()) : null);
    }

    private static Origin decode(OriginRecord from) {
        return new Origin(
                ValueCodec.intern(from.getInitiator()),
                ValueCodec.intern(from.getName()),
                from.hasLabel() ? from.getLabel() : null);
    }

    private static Command decode(CommandRecord.Acknowledge from) {
        return new Command.Acknowledge(new TransactionId(from.getTransaction()), new BranchId(from.getBranch()));
    }

    private static Command decode(CommandRecord.ReportHazard from) {
        return new Command.ReportHazard(
                new TransactionId(from.getTransaction()),
                new BranchId(from.getBranch()),
                from.hasDetail() ? from.getDetail() : null);
    }

    private static Command decode(CommandRecord.ReportFailure from) {
        return new Command.ReportFailure(
                new TransactionId(from.getTransaction()),
                new BranchId(from.getBranch()),
                ValueCodec.intern(from.getError()),
                new LogTime(from.getNextAttemptAtMillis()));
    }

    private static Command decode(CommandRecord.Retry from) {
        return new Command.Retry(
                new TransactionId(from.getTransaction()), from.hasOperator() ? from.getOperator() : null);
    }

    private static Command decode(CommandRecord.RecordAction from) {
        return new Command.RecordAction(
                from.getOperator(),
                from.getAction(),
                from.hasSubject() ? from.getSubject() : null,
                from.hasReason() ? from.getReason() : null,
                from.hasResult() ? ActionCodec.decode(from.getResult()) : null);
    }

    private static Command decode(CommandRecord.Resolve from) {
        return new Command.Resolve(
                new TransactionId(from.getTransaction()),
                new BranchId(from.getBranch()),
                ValueCodec.decode(from.getResolution()));
    }

    private static Command decode(CommandRecord.Register from) {
        return new Command.Register(
                new ParticipantName(from.getParticipant()),
                from.getInstance(),
                from.getUrl(),
                ValueCodec.decode(from.getTtl()),
                from.hasChannel() ? from.getChannel() : null,
                ValueCodec.decodeDatabases(from.getDatabasesList()));
    }

    private static Command decode(CommandRecord.Deregister from) {
        return new Command.Deregister(new ParticipantName(from.getParticipant()), from.getInstance());
    }

    private static Command decode(CommandRecord.ReportReach from) {
        return new Command.ReportReach(
                new ParticipantName(from.getParticipant()), from.hasOutage() ? from.getOutage() : null);
    }

    private static Command decode(CommandRecord.AdoptPolicy from) {
        return new Command.AdoptPolicy(ValueCodec.decode(from.getPolicy()));
    }

    private static List<BranchSpec> decode(List<BranchSpecRecord> branches) {
        return ValueCodec.mapAll(branches, BranchSpecCache::decode);
    }
}
