package dev.concordat.verification.benchmark.step;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Benchmarks the codec for a log entry with a given number of two-branch commits. The originating node encodes an entry
 * once, and each node decodes it once.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class EntrySteps {

    @Param({"1", "20"})
    public int commits;

    private LogEntry entry = new LogEntry("n1", 1, 1, 1, new LogTime(0), List.of());
    private byte[] bytes = {};

    @Setup
    public void fill() {
        List<Command> commands =
                IntStream.range(0, commits).<Command>mapToObj(Transfers::commit).toList();
        entry = new LogEntry("n1", 1, 1, 1, new LogTime(System.currentTimeMillis()), commands);
        bytes = EntryCodec.encode(entry);
    }

    @Benchmark
    public byte[] write() {
        return EntryCodec.encode(entry);
    }

    @Benchmark
    public LogEntry read() {
        return EntryCodec.decode(ByteBuffer.wrap(bytes));
    }
}
