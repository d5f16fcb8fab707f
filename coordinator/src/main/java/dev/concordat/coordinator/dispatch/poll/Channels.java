package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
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
    private final Consents consents = new Consents();
    private volatile boolean isLeader;

    Consents consents() {
        return consents;
    }

    boolean isLeader() {
        return isLeader;
    }

    /** Returns when the poll has an order, its timeout has passed, or it was replaced; null if this node does not lead. */
    @Nullable
    PollResponse poll(PollRequest request, boolean consentsToCuts) throws InterruptedException {
        String address = Instance.address(request.participant(), request.channel());
        consents.recordPoll(address, consentsToCuts, now());
        CompletableFuture<PollResponse> response = withChannel(address, channel -> channel.poll(request, now()));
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

    /** See {@link Channel#onDisconnected}. */
    void onDisconnected(String address, @Nullable String order) {
        run(address, channel -> channel.onDisconnected(order, now()));
    }

    /** Returns the results of the order, or why there are none; null if this node does not lead. */
    @Nullable
    CallResult deliver(String address, PollOrder order, Duration timeout) throws InterruptedException {
        CompletableFuture<CallResult> result = withChannel(address, channel -> channel.offer(order, timeout, now()));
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
        } catch (TimeoutException timedOut) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a channel reports failures as values", e);
        }
    }

    private void check(String address) {
        run(address, channel -> channel.check(now()));
    }

    private void run(String address, Consumer<Channel> action) {
        var unused = withChannel(address, channel -> {
            action.accept(channel);
            return channel;
        });
    }

    private <T> @Nullable T withChannel(String address, Function<Channel, T> action) {
        lock.lock();
        try {
            if (!isLeader) {
                return null;
            }
            Channel channel = open.computeIfAbsent(
                    address,
                    key -> Objects.requireNonNullElseGet(disconnected.remove(address), () -> new Channel(now())));
            T result = action.apply(channel);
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

    static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void onLeaderReady(CoordinatorState state) {
        isLeader = true;
    }

    @Override
    public void onNotLeader() {
        lock.lock();
        try {
            isLeader = false;
            open.values().forEach(Channel::close);
            open.clear();
            disconnected.clear();
        } finally {
            lock.unlock();
        }
    }
}
