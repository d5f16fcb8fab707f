package dev.concordat.coordinator.log;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.concordat.coordinator.log.wire.InstanceRecord;
import dev.concordat.coordinator.log.wire.OutageRecord;
import dev.concordat.coordinator.log.wire.SnapshotHeader;
import dev.concordat.coordinator.log.wire.SnapshotRecord;
import dev.concordat.coordinator.log.wire.SnapshotTrailer;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.DocumentTable;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Outage;
import dev.concordat.coordinator.transaction.Outline;
import dev.concordat.coordinator.transaction.RecentActions;
import dev.concordat.coordinator.transaction.SummaryBlock;
import dev.concordat.protocol.ParticipantName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes snapshots as a stream of records. A state is returned only after the record count and the checksum
 * have been verified.
 */
public final class SnapshotCodec {

    private SnapshotCodec() {}

    /**
     * Writes the state. The caller buffers, flushes, syncs and closes the stream. Needs no lock, because the state is
     * immutable.
     */
    public static void write(CoordinatorState state, OutputStream out) throws IOException {
        CheckedOutputStream checked = new CheckedOutputStream(out, new CRC32C());
        writeRecord(SnapshotRecord.newBuilder().setHeader(header(state)), checked);
        long records = 0;
        for (GlobalTransaction transaction : state.table().byId().values()) {
            writeRecord(SnapshotRecord.newBuilder().setTransaction(TransactionEncoder.encode(transaction)), checked);
            records++;
        }
        for (SummaryBlock block : state.table().summaries().blocks()) {
            writeRecord(SnapshotRecord.newBuilder().setEnded(TransactionEncoder.encode(block)), checked);
            records++;
        }
        for (var instances : state.directory().instances().values()) {
            for (Instance instance : instances.values()) {
                writeRecord(SnapshotRecord.newBuilder().setInstance(encode(instance)), checked);
                records++;
            }
        }
        for (var outage : state.directory().outages().entrySet()) {
            writeRecord(SnapshotRecord.newBuilder().setOutage(encode(outage.getKey(), outage.getValue())), checked);
            records++;
        }
        for (ClusterNode node : state.nodes().nodes().values()) {
            writeRecord(SnapshotRecord.newBuilder().setNode(ValueCodec.encode(node)), checked);
            records++;
        }
        records += LockTableCodec.write(state.locks(), checked);
        records += DocumentCodec.write(state.documents(), checked);
        SnapshotTrailer trailer = SnapshotTrailer.newBuilder()
                .setRecords(records)
                .setChecksum((int) checked.getChecksum().getValue())
                .build();
        writeRecord(SnapshotRecord.newBuilder().setTrailer(trailer), out);
    }

    private static void writeRecord(SnapshotRecord.Builder record, OutputStream out) throws IOException {
        record.build().writeDelimitedTo(out);
    }

    /**
     * Reads the state.
     *
     * @throws UnreadableLogException if the snapshot is incomplete, damaged, or written at a level that this version
     *     does not support
     */
    public static CoordinatorState read(InputStream in) throws IOException {
        CheckedInputStream checked = new CheckedInputStream(in, new CRC32C());
        try {
            SnapshotHeader header = header(next(checked));
            List<GlobalTransaction> transactions = new ArrayList<>();
            List<SummaryBlock> summaries = new ArrayList<>();
            Map<Outline, Outline> outlines = new HashMap<>();
            List<Instance> instances = new ArrayList<>();
            Map<ParticipantName, Outage> outages = new TreeMap<>();
            List<ClusterNode> nodes = new ArrayList<>();
            LockTableCodec locks = new LockTableCodec();
            DocumentTable documents = DocumentTable.EMPTY;
            while (true) {
                int checksum = (int) checked.getChecksum().getValue();
                SnapshotRecord record = next(checked);
                switch (record.getKindCase()) {
                    case TRANSACTION -> transactions.add(TransactionDecoder.decode(record.getTransaction()));
                    case ENDED -> summaries.add(TransactionDecoder.decode(record.getEnded(), outlines));
                    case INSTANCE -> instances.add(decode(record.getInstance()));
                    case OUTAGE ->
                        outages.put(
                                new ParticipantName(record.getOutage().getParticipant()), decode(record.getOutage()));
                    case NODE -> nodes.add(ValueCodec.decode(record.getNode()));
                    case LOCK_COUNTERS -> locks.add(record.getLockCounters());
                    case LOCK -> locks.add(record.getLock());
                    case LOCK_WAITER -> locks.add(record.getLockWaiter());
                    case DOCUMENT ->
                        documents = documents.with(
                                record.getDocument().getKey(), DocumentCodec.decode(record.getDocument()));
                    case TRAILER -> {
                        long records = (long) transactions.size()
                                + summaries.size()
                                + instances.size()
                                + outages.size()
                                + nodes.size()
                                + locks.records()
                                + documents.byKey().size();
                        verify(record.getTrailer(), records, checksum);
                        return restore(header, transactions, summaries, instances, outages, nodes)
                                .withRestoredLocks(locks.table())
                                .withDocuments(documents)
                                .withActions(new RecentActions(
                                        ValueCodec.mapAll(header.getActionsList(), ActionCodec::decode)))
                                .withClosed(ValueCodec.mapAll(header.getClosedList(), RewindCodec::decode));
                    }
                    case HEADER, KIND_NOT_SET -> throw ValueCodec.unknown("record in a snapshot");
                }
            }
        } catch (InvalidProtocolBufferException
                | IllegalArgumentException
                | IllegalStateException
                | ArithmeticException e) {
            throw new UnreadableLogException("damaged snapshot", e);
        }
    }

    private static SnapshotHeader header(CoordinatorState state) {
        return SnapshotHeader.newBuilder()
                .setLevel(state.nodes().level())
                .setPolicy(ValueCodec.encode(state.policy()))
                .setNowMillis(state.now().millis())
                .setHorizonMillis(state.horizon().millis())
                .setLostUntilMillis(state.table().lostUntil().millis())
                .addAllActions(ValueCodec.mapAll(state.actions().all(), ActionCodec::encode))
                .addAllClosed(ValueCodec.mapAll(state.closed(), RewindCodec::encode))
                .build();
    }

    private static SnapshotHeader header(SnapshotRecord first) {
        FeatureLevels.require(first.getHeader().getLevel(), "the snapshot");
        return first.getHeader();
    }

    private static SnapshotRecord next(InputStream in) throws IOException {
        byte @Nullable [] record = DelimitedReader.next(in);
        if (record == null) {
            throw new UnreadableLogException("the snapshot ends without its trailer");
        }
        return SnapshotRecord.parseFrom(record);
    }

    private static void verify(SnapshotTrailer trailer, long records, int checksum) {
        if (trailer.getRecords() != records || trailer.getChecksum() != checksum) {
            throw new UnreadableLogException("the snapshot's checksum does not match its contents");
        }
    }

    private static CoordinatorState restore(
            SnapshotHeader header,
            List<GlobalTransaction> transactions,
            List<SummaryBlock> summaries,
            List<Instance> instances,
            Map<ParticipantName, Outage> outages,
            List<ClusterNode> nodes) {
        return CoordinatorState.restore(
                ValueCodec.decode(header.getPolicy()),
                new LogTime(header.getNowMillis()),
                new LogTime(header.getHorizonMillis()),
                new LogTime(header.getLostUntilMillis()),
                ClusterNodes.of(header.getLevel(), nodes),
                transactions,
                summaries,
                instances,
                outages);
    }

    private static OutageRecord encode(ParticipantName participant, Outage outage) {
        return OutageRecord.newBuilder()
                .setParticipant(participant.value())
                .setSinceMillis(outage.since().millis())
                .setError(outage.error())
                .build();
    }

    private static Outage decode(OutageRecord from) {
        return new Outage(new LogTime(from.getSinceMillis()), from.getError());
    }

    private static InstanceRecord encode(Instance instance) {
        InstanceRecord.Builder to = InstanceRecord.newBuilder()
                .setParticipant(instance.participant().value())
                .setInstance(instance.instance())
                .setUrl(instance.url())
                .setExpiresAtMillis(instance.expiresAt().millis())
                .addAllDatabases(ValueCodec.encodeDatabases(instance.databases()));
        Optional.ofNullable(instance.channel()).ifPresent(to::setChannel);
        return to.build();
    }

    private static Instance decode(InstanceRecord from) {
        return new Instance(
                new ParticipantName(from.getParticipant()),
                from.getInstance(),
                from.getUrl(),
                new LogTime(from.getExpiresAtMillis()),
                from.hasChannel() ? from.getChannel() : null,
                ValueCodec.decodeDatabases(from.getDatabasesList()));
    }
}
