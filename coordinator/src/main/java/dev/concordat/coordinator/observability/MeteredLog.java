package dev.concordat.coordinator.observability;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import jdk.jfr.FlightRecorder;

/** A log decorator that times appends. */
public final class MeteredLog implements ReplicatedLog {

    private final ReplicatedLog log;
    private final Timer applied;
    private final Timer failed;

    public MeteredLog(ReplicatedLog log, MeterRegistry registry) {
        this.log = log;
        this.applied = timer(registry, "applied");
        this.failed = timer(registry, "failed");
    }

    private static Timer timer(MeterRegistry registry, String result) {
        return Timer.builder(CoordinatorMetric.LOG_APPEND.getName())
                .description(CoordinatorMetric.LOG_APPEND.description())
                .tag(CoordinatorMetric.Tag.RESULT.asString(), result)
                .publishPercentiles(0.5, 0.99)
                .register(registry);
    }

    @Override
    public CompletableFuture<List<Reply>> append(List<Command> commands) {
        return timed(commands.size(), () -> log.append(commands));
    }

    @Override
    public CompletableFuture<List<Reply>> appendAndWait(List<Command> commands) {
        return timed(commands.size(), () -> log.appendAndWait(commands));
    }

    private CompletableFuture<List<Reply>> timed(int size, Supplier<CompletableFuture<List<Reply>>> append) {
        long start = System.nanoTime();
        // Loading an event class initializes JFR's metadata, which slows down the start.
        EntryEvent event = FlightRecorder.isInitialized() ? new EntryEvent() : null;
        if (event != null) {
            event.begin();
        }
        CompletableFuture<List<Reply>> appended = append.get();
        var unused = appended.whenComplete((replies, failure) -> {
            (failure == null ? applied : failed).record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
            if (event != null) {
                event.end(size, failure == null);
            }
        });
        return appended;
    }

    @Override
    public CompletableFuture<CoordinatorState> read() {
        return log.read();
    }

    @Override
    public CoordinatorState applied() {
        return log.applied();
    }

    @Override
    public boolean hasForwardedRequests() {
        return log.hasForwardedRequests();
    }

    @Override
    public boolean isReadyLeader() {
        return log.isReadyLeader();
    }

    @Override
    public LogStatus status() {
        return log.status();
    }

    @Override
    public long takeSnapshot() {
        return log.takeSnapshot();
    }

    @Override
    public void close() {
        log.close();
    }
}
