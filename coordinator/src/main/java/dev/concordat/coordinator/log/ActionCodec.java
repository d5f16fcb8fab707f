package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.ActionRecord;
import dev.concordat.coordinator.log.wire.ActionResultRecord;
import dev.concordat.coordinator.log.wire.OperatorAbortRecord;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.OperatorAbort;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.util.Optional;

/** Converts what is recorded about operators to and from its records in entries and snapshots. */
final class ActionCodec {

    private ActionCodec() {}

    static OperatorAbortRecord encode(OperatorAbort from) {
        return OperatorAbortRecord.newBuilder()
                .setOperator(from.operator())
                .addAllParticipants(ValueCodec.mapAll(from.participants(), ParticipantName::value))
                .build();
    }

    static OperatorAbort decode(OperatorAbortRecord from) {
        return new OperatorAbort(
                from.getOperator(), ValueCodec.mapAll(from.getParticipantsList(), ParticipantName::new));
    }

    static ActionResultRecord encode(ActionResult from) {
        ActionResultRecord.Builder to = ActionResultRecord.newBuilder()
                .setId(from.id().value())
                .setKind(ActionResultRecord.Kind.valueOf(from.kind().name()));
        Optional.ofNullable(from.detail()).ifPresent(to::setDetail);
        return to.build();
    }

    static ActionResult decode(ActionResultRecord from) {
        return new ActionResult(
                new TransactionId(from.getId()),
                ActionResult.Kind.valueOf(from.getKind().name()),
                from.hasDetail() ? from.getDetail() : null);
    }

    static ActionRecord encode(Effect.OperatorActed from) {
        return ActionRecord.newBuilder()
                .setAtMillis(from.at().millis())
                .setCommand(CommandEncoder.encode((Command) from.command()))
                .build();
    }

    static Effect.OperatorActed decode(ActionRecord from) {
        if (CommandDecoder.decode(from.getCommand()) instanceof Command.OfOperator command) {
            return new Effect.OperatorActed(new LogTime(from.getAtMillis()), command);
        }
        throw ValueCodec.unknown("operator action");
    }
}
