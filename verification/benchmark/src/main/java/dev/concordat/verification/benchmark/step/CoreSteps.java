package dev.concordat.verification.benchmark.step;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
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
 * Benchmarks a transaction's commit and acknowledgements in the state machine, with a given number of undelivered
 * transactions in the state.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CoreSteps {

    @Param({"1000", "100000"})
    public int undelivered;

    private final LogTime time = new LogTime(System.currentTimeMillis());
    private CoordinatorState state = CoordinatorState.empty();

    @Setup
    public void fill() {
        for (int number = 0; number < undelivered; number++) {
            state = Protocol.apply(state, Transfers.commit(number), time).state();
        }
    }

    @Benchmark
    public CoordinatorState commitAndTwoAcknowledgements() {
        Command.DecideCommit commit = Transfers.commit(undelivered);
        CoordinatorState decided = Protocol.apply(state, commit, time).state();
        CoordinatorState half = Protocol.apply(decided, new Command.Acknowledge(commit.id(), Transfers.DEBIT), time)
                .state();
        return Protocol.apply(half, new Command.Acknowledge(commit.id(), Transfers.CREDIT), time)
                .state();
    }
}
