package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.ClosedPeriodRecord;
import dev.concordat.coordinator.log.wire.CommandRecord;
import dev.concordat.coordinator.transaction.ClosedPeriod;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import java.util.Optional;

/** Encodes and decodes the rewind of log time, and the periods that it closes. */
final class RewindCodec {

    private RewindCodec() {}

    static CommandRecord.RewindTime encode(Command.RewindTime from) {
        CommandRecord.RewindTime.Builder builder = CommandRecord.RewindTime.newBuilder()
                .setNowMillis(from.now().millis())
                .setWrongFor(ValueCodec.encode(from.wrongFor()))
                .setMargin(ValueCodec.encode(from.margin()))
                .setOperator(from.operator());
        Optional.ofNullable(from.reason()).ifPresent(builder::setReason);
        return builder.build();
    }

    static ClosedPeriodRecord encode(ClosedPeriod period) {
        return ClosedPeriodRecord.newBuilder()
                .setFromMillis(period.from().millis())
                .setUntilMillis(period.until().millis())
                .build();
    }

    static Command decode(CommandRecord.RewindTime from) {
        return new Command.RewindTime(
                new LogTime(from.getNowMillis()),
                ValueCodec.decode(from.getWrongFor()),
                ValueCodec.decode(from.getMargin()),
                from.getOperator(),
                from.hasReason() ? from.getReason() : null);
    }

    static ClosedPeriod decode(ClosedPeriodRecord period) {
        return new ClosedPeriod(new LogTime(period.getFromMillis()), new LogTime(period.getUntilMillis()));
    }
}
