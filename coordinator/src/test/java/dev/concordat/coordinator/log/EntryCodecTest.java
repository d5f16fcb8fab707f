package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.wire.CommandRecord;
import dev.concordat.coordinator.log.wire.DurationRecord;
import dev.concordat.coordinator.log.wire.LogEntryRecord;
import dev.concordat.coordinator.log.wire.PolicyRecord;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntryCodecTest {

    private final long seed = Long.getLong("seed", System.nanoTime());
    private final SplittableRandom random = new SplittableRandom(seed);

    @Test
    void everyCommandRoundTrips() {
        for (int i = 0; i < 2_000; i++) {
            LogEntry entry = entry(random.nextInt(1, 5));

            assertThat(EntryCodec.decode(ByteBuffer.wrap(EntryCodec.encode(entry))))
                    .as("-Dseed=%d", seed)
                    .isEqualTo(entry);
        }
    }

    @Test
    void theSamplesContainEveryKindOfCommand() {
        Set<Class<?>> drawn = new HashSet<>();
        for (int kind = 0; kind < Samples.KINDS; kind++) {
            drawn.add(Samples.command(kind, random, 0).getClass());
        }

        assertThat(drawn)
                .containsExactlyInAnyOrderElementsOf(kinds(Command.class).toList());
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(EntryCodecTest::kinds)
                : Stream.of(type);
    }

    @Test
    void joinedEntriesShareTheTimestampOfTheirAppend() {
        List<LogEntry> entries = List.of(entry(3), entry(1), entry(2));
        byte[] joint = EntryCodec.join(entries.stream().map(EntryCodec::encode).toList(), FeatureLevels.supported());
        byte[] stamp = EntryCodec.timeStamp(new LogTime(123_456_789));

        LogEntry read = EntryCodec.decode(ByteBuffer.allocate(joint.length + stamp.length)
                .put(joint)
                .put(stamp)
                .flip());

        assertThat(read.parts()).extracting(LogEntry::commands).containsExactlyElementsOf(commands(entries));
        assertThat(read.parts()).extracting(LogEntry::sequence).containsExactlyElementsOf(sequences(entries));
        assertThat(read.parts()).extracting(LogEntry::leaderTime).containsOnly(new LogTime(123_456_789));
        assertThat(EntryCodec.decode(ByteBuffer.wrap(EntryCodec.encode(read)))).isEqualTo(read);
    }

    private static List<List<Command>> commands(List<LogEntry> entries) {
        return entries.stream().map(LogEntry::commands).toList();
    }

    private static List<Long> sequences(List<LogEntry> entries) {
        return entries.stream().map(LogEntry::sequence).toList();
    }

    @Test
    void rejectsNestedJointEntries() {
        List<byte[]> entries = List.of(EntryCodec.encode(entry(1)), EntryCodec.encode(entry(1)));
        int level = FeatureLevels.FLOOR;
        byte[] nested = EntryCodec.join(List.of(entries.getFirst(), EntryCodec.join(entries, level)), level);

        assertThatThrownBy(() -> EntryCodec.decode(ByteBuffer.wrap(nested))).isInstanceOf(UnreadableLogException.class);
    }

    @Test
    void appendedTimestampReplacesTheEntrysTime() {
        LogEntry entry = entry(3);
        byte[] bytes = EntryCodec.encode(entry);
        byte[] stamp = EntryCodec.timeStamp(new LogTime(123_456_789));

        LogEntry stamped = EntryCodec.decode(ByteBuffer.allocate(bytes.length + stamp.length)
                .put(bytes)
                .put(stamp)
                .flip());

        assertThat(stamped.leaderTime()).isEqualTo(new LogTime(123_456_789));
        assertThat(stamped.commands()).isEqualTo(entry.commands());
    }

    @Test
    void anEntryOfAHigherLevelIsNotRead() {
        byte[] newer = LogEntryRecord.newBuilder()
                .setLevel(FeatureLevels.supported() + 1)
                .build()
                .toByteArray();

        assertThatThrownBy(() -> EntryCodec.decode(ByteBuffer.wrap(newer)))
                .isInstanceOf(NewerLevelException.class)
                .hasMessageContaining("feature level " + (FeatureLevels.supported() + 1))
                .hasMessageContaining("supports levels up to " + FeatureLevels.supported());
    }

    @Test
    void anEntryWithoutALevelIsDamaged() {
        assertThatThrownBy(() -> EntryCodec.decode(ByteBuffer.allocate(0)))
                .isInstanceOf(UnreadableLogException.class)
                .isNotInstanceOf(NewerLevelException.class);
    }

    @Test
    void anUnknownKindOfCommandIsNotSkipped() {
        byte[] unknown = LogEntryRecord.newBuilder()
                .setLevel(FeatureLevels.supported())
                .addCommands(CommandRecord.getDefaultInstance())
                .build()
                .toByteArray();

        assertThatThrownBy(() -> EntryCodec.decode(ByteBuffer.wrap(unknown)))
                .isInstanceOf(UnreadableLogException.class);
    }

    /**
     * Found by {@link DecoderFuzzTest}: the sum of the two values overflows, and so does the first alone in
     * milliseconds.
     */
    @Test
    void rejectsAnOverflowingDuration() {
        for (int nanos : new int[] {0, Integer.MAX_VALUE}) {
            DurationRecord endless = DurationRecord.newBuilder()
                    .setSeconds(Long.MAX_VALUE)
                    .setNanos(nanos)
                    .build();
            byte[] bytes = LogEntryRecord.newBuilder()
                    .setLevel(FeatureLevels.supported())
                    .addCommands(CommandRecord.newBuilder()
                            .setAdoptPolicy(CommandRecord.AdoptPolicy.newBuilder()
                                    .setPolicy(PolicyRecord.newBuilder()
                                            .setMaxLifetime(endless)
                                            .setOutcomeRetention(endless))))
                    .build()
                    .toByteArray();

            assertThatThrownBy(() -> EntryCodec.decode(ByteBuffer.wrap(bytes)))
                    .isInstanceOf(UnreadableLogException.class);
        }
    }

    @Test
    void corruptBytesThrowOnlyUnreadableLogException() {
        byte[] bytes = EntryCodec.encode(entry(4));
        for (int i = 0; i < 2_000; i++) {
            byte[] damaged = bytes.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) random.nextInt(1, 256);
            try {
                EntryCodec.decode(ByteBuffer.wrap(damaged));
            } catch (UnreadableLogException e) {
                assertThat(e).as("-Dseed=%d", seed).isNotNull();
            }
        }
    }

    /** Uses more branches than the cache holds. Other tests in this JVM may evict some concurrently. */
    @Test
    void equalBranchesAreUsuallyInternedAndNeverMixedUp() {
        Set<BranchSpec> kept = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < 6_000; i++) {
            BranchSpec spec = new BranchSpec(
                    new BranchId("" + i % 7), new ParticipantName("p" + i % 3_000), "http://a/" + i, Vote.PREPARED);
            BranchSpec first = throughTheLog(spec);
            BranchSpec second = throughTheLog(spec);
            assertThat(first).isEqualTo(spec);
            assertThat(second).isEqualTo(spec);
            kept.addAll(List.of(first, second));
        }
        assertThat(kept).as("of 12,000 that were read").hasSizeLessThan(9_000);
    }

    private static BranchSpec throughTheLog(BranchSpec spec) {
        Command commit = new Command.DecideCommit(Samples.id(1), List.of(spec));
        LogEntry entry = new LogEntry("n1", 1, 1, 1, LogTime.ZERO, List.of(commit));
        LogEntry read = EntryCodec.decode(ByteBuffer.wrap(EntryCodec.encode(entry)));
        return ((Command.DecideCommit) read.commands().getFirst()).branches().getFirst();
    }

    private LogEntry entry(int commands) {
        List<Command> drawn = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            drawn.add(Samples.command(random, 1_700_000_000_000L));
        }
        return new LogEntry(
                "n" + random.nextInt(3),
                random.nextLong(),
                random.nextLong(Long.MAX_VALUE),
                FeatureLevels.supported(),
                new LogTime(random.nextLong(Long.MAX_VALUE)),
                drawn);
    }
}
