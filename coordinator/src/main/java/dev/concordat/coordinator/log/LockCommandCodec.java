package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.CommandRecord.Locking;
import dev.concordat.coordinator.log.wire.TimedHolderRecord;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.protocol.LockName;
import java.util.Optional;

/** Encodes and decodes the commands about locks. */
final class LockCommandCodec {

    private LockCommandCodec() {}

    static Locking encode(Command.Locking from) {
        Locking.Builder builder = Locking.newBuilder().setRequest(from.request());
        switch (from.operation()) {
            case LockOperation.AcquireForTransaction operation ->
                builder.getAcquireForTransactionBuilder()
                        .setBegin(CommandEncoder.encode(operation.begin()))
                        .addAllNames(ValueCodec.mapAll(operation.names(), LockName::value))
                        .setMaxWait(ValueCodec.encode(operation.maxWait()));
            case LockOperation.AcquireTimed operation ->
                builder.getAcquireTimedBuilder()
                        .setName(operation.name().value())
                        .setHolder(encode(operation.holder()))
                        .setTtl(ValueCodec.encode(operation.ttl()))
                        .setMaxWait(ValueCodec.encode(operation.maxWait()));
            case LockOperation.Renew operation ->
                builder.getRenewBuilder()
                        .setName(operation.name().value())
                        .setHolder(encode(operation.holder()))
                        .setToken(operation.token())
                        .setTtl(ValueCodec.encode(operation.ttl()));
            case LockOperation.Release operation -> builder.setRelease(encode(operation));
            case LockOperation.StopWaiting operation ->
                builder.setStopWaiting(Locking.StopWaiting.getDefaultInstance());
        }
        return builder.build();
    }

    private static Locking.Release encode(LockOperation.Release from) {
        Locking.Release.Builder builder = Locking.Release.newBuilder()
                .setName(from.name().value())
                .setToken(from.token())
                .setPrincipal(from.principal());
        Optional.ofNullable(from.operator()).ifPresent(builder::setOperator);
        return builder.build();
    }

    static TimedHolderRecord encode(LockHolder.Timed from) {
        return TimedHolderRecord.newBuilder()
                .setName(from.name())
                .setOwner(from.owner())
                .build();
    }

    static Command decode(Locking from) {
        LockOperation operation = switch (from.getOperationCase()) {
            case ACQUIRE_FOR_TRANSACTION -> decode(from.getAcquireForTransaction());
            case ACQUIRE_TIMED -> decode(from.getAcquireTimed());
            case RENEW -> decode(from.getRenew());
            case RELEASE -> decode(from.getRelease());
            case STOP_WAITING -> new LockOperation.StopWaiting();
            case OPERATION_NOT_SET -> throw ValueCodec.unknown("operation on locks");
        };
        return new Command.Locking(from.getRequest(), operation);
    }

    private static LockOperation decode(Locking.AcquireForTransaction from) {
        return new LockOperation.AcquireForTransaction(
                CommandDecoder.decode(from.getBegin()),
                ValueCodec.mapAll(from.getNamesList(), LockName::new),
                ValueCodec.decode(from.getMaxWait()));
    }

    private static LockOperation decode(Locking.AcquireTimed from) {
        return new LockOperation.AcquireTimed(
                new LockName(from.getName()),
                decode(from.getHolder()),
                ValueCodec.decode(from.getTtl()),
                ValueCodec.decode(from.getMaxWait()));
    }

    private static LockOperation decode(Locking.Renew from) {
        return new LockOperation.Renew(
                new LockName(from.getName()),
                decode(from.getHolder()),
                from.getToken(),
                ValueCodec.decode(from.getTtl()));
    }

    private static LockOperation decode(Locking.Release from) {
        return new LockOperation.Release(
                new LockName(from.getName()),
                from.getToken(),
                from.getPrincipal(),
                from.hasOperator() ? from.getOperator() : null);
    }

    static LockHolder.Timed decode(TimedHolderRecord from) {
        return new LockHolder.Timed(from.getName(), ValueCodec.intern(from.getOwner()));
    }
}
