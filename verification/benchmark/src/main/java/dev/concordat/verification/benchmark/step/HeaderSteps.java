package dev.concordat.verification.benchmark.step;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Benchmarks formatting and parsing the request and response headers that two services exchange. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class HeaderSteps {

    private final TransactionHeader request = new TransactionHeader(
            TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]),
            Duration.ofSeconds(20),
            new BranchId("1"));
    private final BranchesHeader response = new BranchesHeader(
            List.of(new BranchesHeader.Entry(new BranchId("1"), new ParticipantName("bank-a"), Vote.PREPARED)));
    private final String requestText = request.format();
    private final String responseText = response.format();

    @Benchmark
    public String writeCall() {
        return request.format();
    }

    @Benchmark
    public TransactionHeader readCall() {
        return TransactionHeader.parse(requestText);
    }

    @Benchmark
    public String writeResponse() {
        return response.format();
    }

    @Benchmark
    public BranchesHeader readResponse() {
        return BranchesHeader.parse(responseText);
    }
}
