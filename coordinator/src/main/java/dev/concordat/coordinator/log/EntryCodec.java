package dev.concordat.coordinator.log;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.concordat.coordinator.log.wire.LogEntryRecord;
import dev.concordat.coordinator.transaction.LogTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes log entries. The leader's timestamp can be added to an encoded entry without decoding it. */
public final class EntryCodec {

    /** Maximum number of commands that one node appends as one entry. */
    public static final int MAX_COMMANDS = 1_000;

    /** Maximum size of one entry in bytes, including the timestamp. */
    public static final int MAX_BYTES = 1024 * 1024;

    private EntryCodec() {}

    public static byte[] encode(LogEntry entry) {
        return record(entry).toByteArray();
    }

    private static LogEntryRecord record(LogEntry entry) {
        LogEntryRecord.Builder to = LogEntryRecord.newBuilder()
                .setLevel(entry.level())
                .setOrigin(entry.origin())
                .setIncarnation(entry.incarnation())
                .setSequence(entry.sequence())
                .setLeaderTimeMillis(entry.leaderTime().millis());
        entry.commands().forEach(command -> to.addCommands(CommandEncoder.encode(command)));
        entry.joined().forEach(joined -> to.addJoined(record(joined)));
        return to.build();
    }

    /**
     * Encodes an entry that is about to be appended.
     *
     * @throws IllegalArgumentException if it has no command
     * @throws LogRefusedException if it exceeds the limits of an entry
     */
    public static byte[] encodeWithinLimits(LogEntry entry) {
        int commands = entry.commands().size();
        if (commands == 0) {
            throw new IllegalArgumentException("an entry has at least one command");
        }
        byte[] bytes = encode(entry);
        if (commands > MAX_COMMANDS || bytes.length > MAX_BYTES) {
            throw new LogRefusedException(
                    LogRefusedException.Reason.TOO_LARGE,
                    "an entry has at most " + MAX_COMMANDS + " commands and " + MAX_BYTES + " bytes, not " + commands
                            + " and " + bytes.length);
        }
        return bytes;
    }

    /**
     * Returns bytes that set an encoded entry's timestamp when appended to it. This works because Protocol Buffers uses
     * the last value of a field that occurs twice.
     */
    public static byte[] timeStamp(LogTime leaderTime) {
        return LogEntryRecord.newBuilder()
                .setLeaderTimeMillis(leaderTime.millis())
                .build()
                .toByteArray();
    }

    /**
     * Joins several entries into one without decoding them.
     *
     * @param entries at least one encoded entry, none of which contains other entries
     * @param level the active feature level, at least {@link FeatureLevels#FLOOR}
     */
    public static byte[] join(List<byte[]> entries, int level) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream to = CodedOutputStream.newInstance(bytes);
        try {
            to.writeRawBytes(entries.getFirst());
            to.writeUInt32(LogEntryRecord.LEVEL_FIELD_NUMBER, level);
            for (byte[] part : entries.subList(1, entries.size())) {
                to.writeByteArray(LogEntryRecord.JOINED_FIELD_NUMBER, part);
            }
            to.flush();
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes an entry.
     *
     * @throws UnreadableLogException if the bytes are damaged, or written at a level that this version does not support
     */
    public static LogEntry decode(ByteBuffer bytes) {
        try {
            LogEntryRecord from = LogEntryRecord.parseFrom(bytes);
            LogTime time = new LogTime(from.getLeaderTimeMillis());
            List<LogEntry> joined = new ArrayList<>();
            for (LogEntryRecord part : from.getJoinedList()) {
                if (part.getJoinedCount() > 0) {
                    throw new IllegalArgumentException("a joint entry within another");
                }
                joined.add(entry(part, time, List.of()));
            }
            return entry(from, time, joined);
        } catch (InvalidProtocolBufferException | IllegalArgumentException | ArithmeticException e) {
            throw new UnreadableLogException("damaged entry", e);
        }
    }

    private static LogEntry entry(LogEntryRecord from, LogTime time, List<LogEntry> joined) {
        FeatureLevels.require(from.getLevel(), "an entry of the log");
        return new LogEntry(
                from.getOrigin(),
                from.getIncarnation(),
                from.getSequence(),
                from.getLevel(),
                time,
                ValueCodec.mapAll(from.getCommandsList(), CommandDecoder::decode),
                joined);
    }
}
