package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.CommandRecord;
import dev.concordat.coordinator.log.wire.HeartbeatRecord;
import dev.concordat.coordinator.log.wire.TurnRecord;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Turn;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.util.Optional;

/** Encodes and decodes the turns of sagas, and the commands that change them. */
final class TurnCodec {

    private TurnCodec() {}

    static CommandRecord.Suspend encode(Command.Suspend from) {
        CommandRecord.Suspend.Builder builder = CommandRecord.Suspend.newBuilder()
                .setTransaction(from.id().value())
                .setTurn(from.turn());
        from.branches().forEach(branch -> builder.addBranches(ValueCodec.encode(branch)));
        Optional.ofNullable(from.claim()).ifPresent(builder::setClaim);
        Optional.ofNullable(from.owner()).ifPresent(builder::setOwner);
        return builder.build();
    }

    static Command decode(CommandRecord.Suspend from) {
        return new Command.Suspend(
                new TransactionId(from.getTransaction()),
                from.getTurn(),
                from.hasClaim() ? from.getClaim() : null,
                ValueCodec.mapAll(from.getBranchesList(), BranchSpecCache::decode),
                from.hasOwner() ? from.getOwner() : null);
    }

    static CommandRecord.Resume encode(Command.Resume from) {
        CommandRecord.Resume.Builder builder = CommandRecord.Resume.newBuilder()
                .setTransaction(from.id().value())
                .setTurn(from.turn())
                .setClaim(from.claim())
                .setTimeout(ValueCodec.encode(from.timeout()));
        Optional.ofNullable(from.heartbeat()).map(TurnCodec::encode).ifPresent(builder::setHeartbeat);
        Optional.ofNullable(from.owner()).ifPresent(builder::setOwner);
        return builder.build();
    }

    static Command decode(CommandRecord.Resume from) {
        return new Command.Resume(
                new TransactionId(from.getTransaction()),
                from.getTurn(),
                from.getClaim(),
                ValueCodec.decode(from.getTimeout()),
                from.hasOwner() ? from.getOwner() : null,
                from.hasHeartbeat() ? decode(from.getHeartbeat()) : null);
    }

    static CommandRecord.CancelTurn encode(Command.CancelTurn from) {
        CommandRecord.CancelTurn.Builder builder = CommandRecord.CancelTurn.newBuilder()
                .setTransaction(from.id().value())
                .setTurn(from.turn())
                .setReason(ValueCodec.encode(from.reason()));
        from.branches().forEach(branch -> builder.addBranches(ValueCodec.encode(branch)));
        Optional.ofNullable(from.claim()).ifPresent(builder::setClaim);
        Optional.ofNullable(from.text()).ifPresent(builder::setText);
        Optional.ofNullable(from.owner()).ifPresent(builder::setOwner);
        return builder.build();
    }

    static Command decode(CommandRecord.CancelTurn from) {
        return new Command.CancelTurn(
                new TransactionId(from.getTransaction()),
                from.getTurn(),
                from.hasClaim() ? from.getClaim() : null,
                ValueCodec.decode(from.getReason()),
                from.hasText() ? from.getText() : null,
                ValueCodec.mapAll(from.getBranchesList(), BranchSpecCache::decode),
                from.hasOwner() ? from.getOwner() : null);
    }

    static HeartbeatRecord encode(HeartbeatTerms from) {
        return HeartbeatRecord.newBuilder()
                .setTimeout(ValueCodec.encode(from.timeout()))
                .setNodes(from.nodes())
                .build();
    }

    static HeartbeatTerms decode(HeartbeatRecord from) {
        return new HeartbeatTerms(ValueCodec.decode(from.getTimeout()), from.getNodes());
    }

    static TurnRecord encode(Turn from) {
        TurnRecord.Builder builder = TurnRecord.newBuilder()
                .setNumber(from.number())
                .setSuspended(from.suspended())
                .setSinceMillis(from.since().millis())
                .setLastCancelled(from.lastCancelled());
        Optional.ofNullable(from.heartbeat()).map(TurnCodec::encode).ifPresent(builder::setHeartbeat);
        Optional.ofNullable(from.tokenBefore()).ifPresent(builder::setTokenBefore);
        Optional.ofNullable(from.claim()).ifPresent(builder::setClaim);
        Optional.ofNullable(from.expiresAt()).map(LogTime::millis).ifPresent(builder::setExpiresAtMillis);
        return builder.build();
    }

    static Turn decode(TurnRecord from) {
        return new Turn(
                from.getNumber(),
                from.hasClaim() ? from.getClaim() : null,
                from.getSuspended(),
                new LogTime(from.getSinceMillis()),
                from.hasExpiresAtMillis() ? new LogTime(from.getExpiresAtMillis()) : null,
                from.hasHeartbeat() ? decode(from.getHeartbeat()) : null,
                from.hasTokenBefore() ? from.getTokenBefore() : null,
                from.getLastCancelled());
    }
}
