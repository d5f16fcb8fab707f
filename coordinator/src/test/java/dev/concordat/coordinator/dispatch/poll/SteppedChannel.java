package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.runtime.SteppedCoordinator.Schedule;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives a {@link Channel} by simulated events, as {@link Channels} does with threads. */
public final class SteppedChannel {

    private static final long CHECK_MILLIS = 50;

    private final Schedule schedule;
    private final Channel channel;

    public SteppedChannel(Schedule schedule) {
        this.schedule = schedule;
        this.channel = new Channel(now());
    }

    private long now() {
        return schedule.nanos() / 1_000_000;
    }

    public void deliver(PollOrder order, Duration timeout, Consumer<CallResult> then) {
        CompletableFuture<CallResult> result = channel.offer(order, timeout, now());
        var unused = result.thenAccept(ended -> schedule.after(0, () -> then.accept(ended)));
        checkUntil(result);
    }

    private void checkUntil(CompletableFuture<CallResult> result) {
        schedule.after(CHECK_MILLIS, () -> {
            if (!result.isDone()) {
                channel.check(now());
                checkUntil(result);
            }
        });
    }

    public void poll(PollRequest request, Consumer<PollResponse> then) {
        CompletableFuture<PollResponse> response = channel.poll(request, now());
        var unused = response.thenAccept(ended -> schedule.after(0, () -> then.accept(ended)));
        schedule.after(
                Objects.requireNonNull(request.timeout()).toMillis(), () -> response.complete(new PollResponse(null)));
    }

    public void disconnected(@Nullable String order) {
        channel.onDisconnected(order, now());
    }

    public void close() {
        channel.close();
    }
}
