package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.BranchSpecRecord;
import dev.concordat.coordinator.log.wire.CommandRecord;
import dev.concordat.coordinator.log.wire.OriginRecord;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.internal.Origin;
import java.util.List;
import java.util.Optional;

/** Encodes commands for a log entry. The inverse of {@link CommandDecoder}. */
final class CommandEncoder {

    private CommandEncoder() {}

    static CommandRecord encode(Command command) {
        CommandRecord.Builder builder = CommandRecord.newBuilder();
        switch (command) {
            case Command.Begin typed -> builder.setBegin(encode(typed));
            case Command.Enlist typed -> builder.setEnlist(encode(typed));
            case Command.ReportCall typed -> builder.setReportCall(CallCodec.encode(typed));
            case Command.Suspend typed -> builder.setSuspend(TurnCodec.encode(typed));
            case Command.Resume typed -> builder.setResume(TurnCodec.encode(typed));
            case Command.CancelTurn typed -> builder.setCancelTurn(TurnCodec.encode(typed));
            case Command.DecideCommit typed -> builder.setDecideCommit(encode(typed));
            case Command.DecideAbort typed -> builder.setDecideAbort(encode(typed));
            case Command.AbortIfExpired typed -> builder.setAbortIfExpired(encode(typed));
            case Command.InquireExpired typed -> builder.setInquireExpired(encode(typed));
            case Command.Acknowledge typed -> builder.setAcknowledge(encode(typed));
            case Command.ReportHazard typed -> builder.setReportHazard(encode(typed));
            case Command.ReportFailure typed -> builder.setReportFailure(encode(typed));
            case Command.Retry typed -> builder.setRetry(encode(typed));
            case Command.Resolve typed -> builder.setResolve(encode(typed));
            case Command.Register typed -> builder.setRegister(encode(typed));
            case Command.Deregister typed -> builder.setDeregister(encode(typed));
            case Command.ReportReach typed -> builder.setReportReach(encode(typed));
            case Command.AdoptPolicy typed -> builder.setAdoptPolicy(encode(typed));
            case Command.AnnounceNode typed ->
                builder.getAnnounceNodeBuilder().setNode(ValueCodec.encode(typed.node()));
            case Command.ForgetNode typed -> builder.getForgetNodeBuilder().setNode(typed.node());
            case Command.RaiseLevel typed ->
                builder.getRaiseLevelBuilder().setLevel(typed.level()).addAllMembers(typed.members());
            case Command.RecordAction typed -> builder.setRecordAction(encode(typed));
            case Command.WriteDocument typed -> builder.setWriteDocument(DocumentCodec.encode(typed));
            case Command.Locking typed -> builder.setLocking(LockCommandCodec.encode(typed));
            case Command.RewindTime typed -> builder.setRewindTime(RewindCodec.encode(typed));
            case Command.AdvanceTime typed -> builder.setAdvanceTime(CommandRecord.AdvanceTime.getDefaultInstance());
        }
        return builder.build();
    }

    static CommandRecord.Begin encode(Command.Begin from) {
        CommandRecord.Begin.Builder builder = CommandRecord.Begin.newBuilder()
                .setTransaction(from.id().value())
                .setTimeout(ValueCodec.encode(from.timeout()))
                .setSaga(from.saga());
        Optional.ofNullable(from.name()).ifPresent(builder::setName);
        Optional.ofNullable(from.label()).ifPresent(builder::setLabel);
        Optional.ofNullable(from.ticketHash()).ifPresent(builder::setTicketHash);
        Optional.ofNullable(from.heartbeat()).map(TurnCodec::encode).ifPresent(builder::setHeartbeat);
        Optional.ofNullable(from.origin()).map(CommandEncoder::encode).ifPresent(builder::setOrigin);
        Optional.ofNullable(from.owner()).ifPresent(builder::setOwner);
        return builder.build();
    }

    private static CommandRecord.Enlist encode(Command.Enlist from) {
        CommandRecord.Enlist.Builder builder = CommandRecord.Enlist.newBuilder()
                .setTransaction(from.id().value())
                .setBranch(ValueCodec.encode(from.branch()));
        Optional.ofNullable(from.owner()).ifPresent(builder::setOwner);
        return builder.build();
    }

    private static CommandRecord.DecideCommit encode(Command.DecideCommit from) {
        CommandRecord.DecideCommit.Builder builder = CommandRecord.DecideCommit.newBuilder()
                .setTransaction(from.id().value())
                .addAllBranches(encode(from.branches()));
        Optional.ofNullable(from.owner()).ifPresent(builder::setOwner);
        Optional.ofNullable(from.operator()).ifPresent(builder::setOperator);
        Optional.ofNullable(from.trace()).map(Object::toString).ifPresent(builder::setTrace);
        Optional.ofNullable(from.calls()).ifPresent(builder::setCalls);
        Optional.ofNullable(from.origin()).map(CommandEncoder::encode).ifPresent(builder::setOrigin);
        return builder.build();
    }

    private static CommandRecord.DecideAbort encode(Command.DecideAbort from) {
        CommandRecord.DecideAbort.Builder builder = CommandRecord.DecideAbort.newBuilder()
                .setTransaction(from.id().value())
                .setReason(ValueCodec.encode(from.reason()))
                .addAllBranches(encode(from.branches()));
        Optional.ofNullable(from.byOperator()).map(ActionCodec::encode).ifPresent(builder::setByOperator);
        Optional.ofNullable(from.text()).ifPresent(builder::setText);
        Optional.ofNullable(from.origin()).map(CommandEncoder::encode).ifPresent(builder::setOrigin);
        Optional.ofNullable(from.owner()).ifPresent(builder::setOwner);
        Optional.ofNullable(from.operator()).ifPresent(builder::setOperator);
        Optional.ofNullable(from.trace()).map(Object::toString).ifPresent(builder::setTrace);
        return builder.build();
    }

    private static CommandRecord.AbortIfExpired encode(Command.AbortIfExpired from) {
        return CommandRecord.AbortIfExpired.newBuilder()
                .setTransaction(from.id().value())
                .build();
    }

    private static CommandRecord.InquireExpired encode(Command.InquireExpired from) {
        CommandRecord.InquireExpired.Builder builder = CommandRecord.InquireExpired.newBuilder()
                .setTransaction(from.id().value())
                .setBranch(from.branch().value());
        Optional.ofNullable(from.origin()).map(CommandEncoder::encode).ifPresent(builder::setOrigin);
        return builder.build();
    }

    private static OriginRecord encode(Origin from) {
        OriginRecord.Builder builder =
                OriginRecord.newBuilder().setInitiator(from.initiator()).setName(from.name());
        Optional.ofNullable(from.label()).ifPresent(builder::setLabel);
        return builder.build();
    }

    private static CommandRecord.Acknowledge encode(Command.Acknowledge from) {
        return CommandRecord.Acknowledge.newBuilder()
                .setTransaction(from.id().value())
                .setBranch(from.branch().value())
                .build();
    }

    private static CommandRecord.ReportHazard encode(Command.ReportHazard from) {
        CommandRecord.ReportHazard.Builder builder = CommandRecord.ReportHazard.newBuilder()
                .setTransaction(from.id().value())
                .setBranch(from.branch().value());
        Optional.ofNullable(from.detail()).ifPresent(builder::setDetail);
        return builder.build();
    }

    private static CommandRecord.ReportFailure encode(Command.ReportFailure from) {
        return CommandRecord.ReportFailure.newBuilder()
                .setTransaction(from.id().value())
                .setBranch(from.branch().value())
                .setError(from.error())
                .setNextAttemptAtMillis(from.nextAttemptAt().millis())
                .build();
    }

    private static CommandRecord.Retry encode(Command.Retry from) {
        CommandRecord.Retry.Builder builder =
                CommandRecord.Retry.newBuilder().setTransaction(from.id().value());
        Optional.ofNullable(from.operator()).ifPresent(builder::setOperator);
        return builder.build();
    }

    private static CommandRecord.RecordAction encode(Command.RecordAction from) {
        CommandRecord.RecordAction.Builder builder = CommandRecord.RecordAction.newBuilder()
                .setOperator(from.operator())
                .setAction(from.action());
        Optional.ofNullable(from.result()).map(ActionCodec::encode).ifPresent(builder::setResult);
        Optional.ofNullable(from.subject()).ifPresent(builder::setSubject);
        Optional.ofNullable(from.reason()).ifPresent(builder::setReason);
        return builder.build();
    }

    private static CommandRecord.Resolve encode(Command.Resolve from) {
        return CommandRecord.Resolve.newBuilder()
                .setTransaction(from.id().value())
                .setBranch(from.branch().value())
                .setResolution(ValueCodec.encode(from.resolution()))
                .build();
    }

    private static CommandRecord.Register encode(Command.Register from) {
        CommandRecord.Register.Builder builder = CommandRecord.Register.newBuilder()
                .setParticipant(from.participant().value())
                .setInstance(from.instance())
                .setUrl(from.url())
                .setTtl(ValueCodec.encode(from.ttl()))
                .addAllDatabases(ValueCodec.encodeDatabases(from.databases()));
        Optional.ofNullable(from.channel()).ifPresent(builder::setChannel);
        return builder.build();
    }

    private static CommandRecord.Deregister encode(Command.Deregister from) {
        return CommandRecord.Deregister.newBuilder()
                .setParticipant(from.participant().value())
                .setInstance(from.instance())
                .build();
    }

    private static CommandRecord.ReportReach encode(Command.ReportReach from) {
        CommandRecord.ReportReach.Builder builder = CommandRecord.ReportReach.newBuilder()
                .setParticipant(from.participant().value());
        Optional.ofNullable(from.outage()).ifPresent(builder::setOutage);
        return builder.build();
    }

    private static CommandRecord.AdoptPolicy encode(Command.AdoptPolicy from) {
        return CommandRecord.AdoptPolicy.newBuilder()
                .setPolicy(ValueCodec.encode(from.policy()))
                .build();
    }

    private static List<BranchSpecRecord> encode(List<BranchSpec> branches) {
        return branches.stream().map(ValueCodec::encode).toList();
    }
}
