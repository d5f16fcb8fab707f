package dev.concordat.coordinator.dispatch.poll;

import dev.concordat.coordinator.runtime.OverloadedException;
import dev.concordat.coordinator.runtime.PollMode;
import dev.concordat.coordinator.runtime.Polls;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Tracks the polls that are open at this node's HTTP port, limits their number, and ends them when the node stops.
 * Thread-safe.
 */
final class OpenPolls implements Polls {

    /** A third of Tomcat's connections, so that polls cannot lock out commits. */
    private static final int MAX_OPEN = 4_096;

    /** An open request holds about 120 KB; this keeps polls within 30 % of the heap. */
    private static final long HEAP_PER_REQUEST = 400 * 1024;

    /** A poll beyond the limit still reports its results and takes an order that is already waiting. */
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

    /** Outlasts most elections. */
    private static final Duration LEADER_WAIT = Duration.ofMillis(1_500);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    private final LeaderChannels leader;
    private final int limit;
    private final Set<Thread> open = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    OpenPolls(LeaderChannels leader, int limit) {
        this.leader = leader;
        this.limit = limit;
    }

    static int limitFor(long maxHeapBytes, PollMode mode) {
        return (int) Math.min(MAX_OPEN, maxHeapBytes * mode.pollsPerRequest() / HEAP_PER_REQUEST);
    }

    @Override
    public PollResponse poll(PollRequest request, boolean consents, BooleanSupplier isClosed) {
        open.add(Thread.currentThread());
        try {
            if (stopping) {
                throw stoppingException();
            }
            boolean full = request.timeout() != null && open.size() > limit;
            PollResponse response = pollLeader(full ? withMinTimeout(request) : request, consents);
            PollOrder order = response.order();
            if (request.timeout() != null && isClosed.getAsBoolean()) {
                String address = Instance.address(request.participant(), request.channel());
                var unused = leader.send(
                        ChannelRequest.disconnected(address, order == null ? null : order.id()), Duration.ZERO);
                return new PollResponse(null);
            }
            if (full && order == null) {
                throw new OverloadedException(limit + " polls are open at this node; give it a larger heap");
            }
            return response;
        } catch (InterruptedException stopped) {
            // Not restored: the interrupt came from stop(), and the response still has to be written.
            throw stoppingException();
        } finally {
            open.remove(Thread.currentThread());
        }
    }

    @Override
    public int openCount() {
        return open.size();
    }

    @Override
    public boolean isFull() {
        return open.size() >= limit;
    }

    private static UnavailableException stoppingException() {
        return new UnavailableException("this node is stopping", null);
    }

    private static PollRequest withMinTimeout(PollRequest request) {
        return new PollRequest(
                request.participant(),
                request.channel(),
                request.slot(),
                MIN_TIMEOUT,
                request.order(),
                request.results(),
                request.idle());
    }

    private PollResponse pollLeader(PollRequest request, boolean consents) throws InterruptedException {
        Duration timeout = Objects.requireNonNullElse(request.timeout(), Duration.ZERO);
        long deadline = System.nanoTime() + LEADER_WAIT.toNanos();
        while (true) {
            long sentAt = System.nanoTime();
            ChannelRequest.Response response = leader.send(ChannelRequest.poll(request, consents), timeout);
            if (response != null && response.polled() != null) {
                return response.polled();
            }
            if (System.nanoTime() - sentAt > LEADER_WAIT.toNanos()) {
                // The leader was lost while the poll waited there; a new poll gets a full timeout.
                return new PollResponse(null);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new UnavailableException("no leader could be reached", null);
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    /** Ends the open polls, which a graceful shutdown would otherwise wait for. */
    void stop() {
        stopping = true;
        open.forEach(Thread::interrupt);
    }
}
