package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.LockCountersRecord;
import dev.concordat.coordinator.log.wire.LockHolderRecord;
import dev.concordat.coordinator.log.wire.LockRecord;
import dev.concordat.coordinator.log.wire.LockWaiterRecord;
import dev.concordat.coordinator.log.wire.SnapshotRecord;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockCounters;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockTable;
import dev.concordat.coordinator.transaction.LockWaiter;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.RecentRequests;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts the lock table to the records of a snapshot, and collects those records into a table again. */
final class LockTableCodec {

    private final List<Lock> locks = new ArrayList<>();
    private final List<LockWaiter> waiters = new ArrayList<>();
    private @Nullable LockCountersRecord counters;

    /**
     * Writes nothing for a table that was never used, so that a snapshot below the level of locks has no such record.
     *
     * @return the number of records written
     */
    static long write(LockTable table, OutputStream out) throws IOException {
        if (table.equals(LockTable.UNUSED)) {
            return 0;
        }
        SnapshotRecord.newBuilder()
                .setLockCounters(encodeCounters(table))
                .build()
                .writeDelimitedTo(out);
        for (Lock lock : table.locks()) {
            SnapshotRecord.newBuilder().setLock(encode(lock)).build().writeDelimitedTo(out);
        }
        for (LockWaiter waiter : table.waiters()) {
            SnapshotRecord.newBuilder().setLockWaiter(encode(waiter)).build().writeDelimitedTo(out);
        }
        return 1L + table.locks().size() + table.waiters().size();
    }

    private static LockCountersRecord encodeCounters(LockTable from) {
        return LockCountersRecord.newBuilder()
                .setLastToken(from.counters().lastToken())
                .setLongestTtl(ValueCodec.encode(from.counters().longestTtl()))
                .setClosedUntilMillis(from.counters().closedUntil().millis())
                .addAllNewerRequests(from.recent().newer())
                .addAllOlderRequests(from.recent().older())
                .build();
    }

    private static LockRecord encode(Lock from) {
        LockRecord.Builder to = LockRecord.newBuilder()
                .setName(from.name().value())
                .setHolder(encode(from.holder()))
                .setToken(from.token())
                .setAcquiredAtMillis(from.acquiredAt().millis());
        Optional.ofNullable(from.expiresAt()).map(LogTime::millis).ifPresent(to::setExpiresAtMillis);
        return to.build();
    }

    private static LockWaiterRecord encode(LockWaiter from) {
        LockWaiterRecord.Builder to = LockWaiterRecord.newBuilder()
                .setRequest(from.request())
                .setArrival(from.arrival())
                .setHolder(encode(from.holder()))
                .addAllNames(ValueCodec.mapAll(from.names(), LockName::value))
                .setSinceMillis(from.since().millis())
                .setUntilMillis(from.until().millis());
        Optional.ofNullable(from.ttl()).map(ValueCodec::encode).ifPresent(to::setTtl);
        return to.build();
    }

    private static LockHolderRecord encode(LockHolder from) {
        LockHolderRecord.Builder to = LockHolderRecord.newBuilder();
        switch (from) {
            case LockHolder.Transaction transaction ->
                to.setTransaction(transaction.id().value());
            case LockHolder.Timed timed -> to.setTimed(LockCommandCodec.encode(timed));
        }
        return to.build();
    }

    void add(LockCountersRecord from) {
        counters = from;
    }

    void add(LockRecord from) {
        locks.add(new Lock(
                new LockName(from.getName()),
                decode(from.getHolder()),
                from.getToken(),
                new LogTime(from.getAcquiredAtMillis()),
                from.hasExpiresAtMillis() ? new LogTime(from.getExpiresAtMillis()) : null));
    }

    void add(LockWaiterRecord from) {
        waiters.add(new LockWaiter(
                from.getRequest(),
                from.getArrival(),
                decode(from.getHolder()),
                ValueCodec.mapAll(from.getNamesList(), LockName::new),
                from.hasTtl() ? ValueCodec.decode(from.getTtl()) : null,
                new LogTime(from.getSinceMillis()),
                new LogTime(from.getUntilMillis())));
    }

    private static LockHolder decode(LockHolderRecord from) {
        return switch (from.getKindCase()) {
            case TRANSACTION -> new LockHolder.Transaction(new TransactionId(from.getTransaction()));
            case TIMED -> LockCommandCodec.decode(from.getTimed());
            case KIND_NOT_SET -> throw ValueCodec.unknown("kind of a lock's holder");
        };
    }

    /** Returns the number of records added. */
    long records() {
        return (counters == null ? 0L : 1L) + locks.size() + waiters.size();
    }

    LockTable table() {
        if (counters == null) {
            return LockTable.UNUSED;
        }
        return LockTable.of(
                locks,
                waiters,
                new LockCounters(
                        counters.getLastToken(),
                        ValueCodec.decode(counters.getLongestTtl()),
                        new LogTime(counters.getClosedUntilMillis())),
                RecentRequests.of(counters.getNewerRequestsList(), counters.getOlderRequestsList()));
    }
}
