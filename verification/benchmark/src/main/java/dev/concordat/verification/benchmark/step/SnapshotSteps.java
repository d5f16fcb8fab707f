package dev.concordat.verification.benchmark.step;

import dev.concordat.coordinator.log.SnapshotCodec;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Benchmarks the codec for a snapshot with a given number of undelivered transactions. A node writes snapshots
 * periodically and reads one at startup.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class SnapshotSteps {

    @Param("10000")
    public int undelivered;

    private CoordinatorState state = CoordinatorState.empty();
    private byte[] bytes = {};

    @Setup
    public void fill() throws IOException {
        LogTime time = new LogTime(System.currentTimeMillis());
        for (int number = 0; number < undelivered; number++) {
            state = Protocol.apply(state, Transfers.commit(number), time).state();
        }
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        SnapshotCodec.write(state, written);
        bytes = written.toByteArray();
    }

    @Benchmark
    public void write() throws IOException {
        SnapshotCodec.write(state, OutputStream.nullOutputStream());
    }

    @Benchmark
    public CoordinatorState read() throws IOException {
        return SnapshotCodec.read(new ByteArrayInputStream(bytes));
    }
}
