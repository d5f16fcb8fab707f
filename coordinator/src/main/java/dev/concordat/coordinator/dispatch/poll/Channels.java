package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Holds the channels of all instances while this node is the leader. Methods block; thread-safe. */
final class Channels implements AppliedListener {

    /** The maximum number of empty channels kept for disconnected instances. */
    private static final int MAX_DISCONNECTED = 10_000;

    private static final long CHECK_MILLIS = 50;

    private final Map<String, Channel> open = new HashMap<>();
    private final LinkedHashMap<String, Channel> disconnected = new LinkedHashMap<>();
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean leads;

    boolean leads() {
        return leads;
    }

    /** Returns when the poll has an order, its timeout has passed, or it was replaced; null if this node does not lead. */
    @Nullable
    PollResponse poll(PollRequest request) throws InterruptedException {
        String address = Instance.address(request.participant(), request.channel());
        CompletableFuture<PollResponse> response = with(address, channel -> channel.poll(request, now()));
        if (response == null) {
            return null;
        }
        try {
            await(
                    response,
                    Objects.requireNonNullElse(request.timeout(), Duration.ZERO).toMillis());
        } finally {
            if (response.complete(new PollResponse(null))) {
                check(address);
            }
        }
        return response.join();
    }

    /** See {@link Channel#disconnected}. */
    void disconnected(String address, @Nullable String order) {
        run(address, channel -> channel.disconnected(order, now()));
    }

    /** Returns the results of the order, or why there are none; null if this node does not lead. */
    @Nullable
    CallResult deliver(String address, PollOrder order, Duration within) throws InterruptedException {
        CompletableFuture<CallResult> result = with(address, channel -> channel.offer(order, within, now()));
        if (result == null) {
            return null;
        }
        try {
            while (!await(result, CHECK_MILLIS)) {
                check(address);
            }
            return result.join();
        } catch (InterruptedException withdrawn) {
            result.cancel(false);
            check(address);
            throw withdrawn;
        }
    }

    private static boolean await(Future<?> future, long millis) throws InterruptedException {
        try {
            future.get(millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException notYet) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a channel reports failures as values", e);
        }
    }

    private void check(String address) {
        run(address, channel -> channel.check(now()));
    }

    private void run(String address, Consumer<Channel> step) {
        var unused = with(address, channel -> {
            step.accept(channel);
            return channel;
        });
    }

    private <T> @Nullable T with(String address, Function<Channel, T> step) {
        lock.lock();
        try {
            if (!leads) {
                return null;
            }
            Channel channel = open.computeIfAbsent(
                    address,
                    absent -> Objects.requireNonNullElseGet(disconnected.remove(address), () -> new Channel(now())));
            T result = step.apply(channel);
            if (channel.isEmpty()) {
                retire(address, channel);
            }
            return result;
        } finally {
            lock.unlock();
        }
    }

    private void retire(String address, Channel channel) {
        open.remove(address);
        if (channel.isDisconnected()) {
            disconnected.put(address, channel);
            if (disconnected.size() > MAX_DISCONNECTED) {
                disconnected.pollFirstEntry();
            }
        }
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void applied(List<Effect> effects, CoordinatorState after) {}

    @Override
    public void leading(CoordinatorState state) {
        leads = true;
    }

    @Override
    public void notLeading() {
        lock.lock();
        try {
            leads = false;
            open.values().forEach(Channel::close);
            open.clear();
            disconnected.clear();
        } finally {
            lock.unlock();
        }
    }
}
