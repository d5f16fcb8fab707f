package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.UnreadableLogException;
import dev.concordat.coordinator.transaction.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto.TypeCase;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Batches the entries that the leader appends, both its own and those of other nodes. While the maximum number of
 * entries is in flight, new ones wait and are joined into the next entry. Each node sends its own entries, and an
 * entry's overhead costs the cluster more than its content. Thread-safe.
 */
final class AppendBatcher {

    /**
     * Maximum number of entries in flight. It equals the limit of one node, so that nothing waits here when only the
     * leader receives requests.
     */
    static final int MAX_IN_FLIGHT = 2;

    /** The maximum while other nodes also send entries, which makes each of them smaller. */
    static final int MAX_IN_FLIGHT_WHEN_FORWARDED = 1;

    /** Maximum queue length. Further requests go directly to Ratis, which has its own limits and rejects the excess. */
    static final int MAX_WAITING = 512;

    private final IntSupplier level;
    private final BooleanSupplier hasForwardedAppends;
    private final Duration timeout;
    private final Executor executor;
    private final ClientId client = ClientId.randomId();
    private final Queue<QueuedRequest> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final CommitGate gate = new CommitGate(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    /**
     * Creates an instance with an empty queue.
     *
     * @param level the active feature level
     * @param hasForwardedAppends whether other nodes have recently sent entries
     * @param timeout the timeout after which an entry without a reply no longer blocks others. Whether it is in the
     *     log is then unknown
     * @param executor handles the replies, which arrive on the thread that applies entries
     */
    AppendBatcher(IntSupplier level, BooleanSupplier hasForwardedAppends, Duration timeout, Executor executor) {
        this.timeout = timeout;
        this.hasForwardedAppends = hasForwardedAppends;
        this.level = level;
        this.executor = executor;
    }

    private record QueuedRequest(RaftClientRequest request, CompletableFuture<RaftClientReply> response) {

        int bytes() {
            return request.getMessage().getContent().size();
        }
    }

    /**
     * Submits the request to the server, alone or joined with others. The reply is always addressed to this request.
     */
    CompletableFuture<RaftClientReply> append(RaftClientAsynchronousProtocol server, RaftClientRequest request)
            throws IOException {
        if (!request.is(TypeCase.WRITE)) {
            return server.submitClientRequestAsync(request);
        }
        return gate.pass(() -> commandsOf(request), () -> enqueue(server, request));
    }

    /** Returns the gate that the entries of all nodes pass. */
    CommitGate gate() {
        return gate;
    }

    private static List<Command> commandsOf(RaftClientRequest request) {
        try {
            return EntryCodec.decode(request.getMessage().getContent().asReadOnlyByteBuffer())
                    .commands();
        } catch (UnreadableLogException rejectedByPreprocessor) {
            return List.of();
        }
    }

    private CompletableFuture<RaftClientReply> enqueue(
            RaftClientAsynchronousProtocol server, RaftClientRequest request) {
        // Below the floor, nodes write only the first level, which has no joint entries.
        if (level.getAsInt() < FeatureLevels.FLOOR || queue.size() >= MAX_WAITING) {
            return submit(server, () -> request);
        }
        CompletableFuture<RaftClientReply> response = new CompletableFuture<>();
        queue.add(new QueuedRequest(request, response));
        sendQueued(server);
        return response;
    }

    private void sendQueued(RaftClientAsynchronousProtocol server) {
        while (!queue.isEmpty() && tryAcquireSlot()) {
            List<QueuedRequest> batch = nextBatch();
            if (batch.isEmpty()) {
                inFlight.decrementAndGet();
            } else {
                send(server, batch);
            }
        }
    }

    private boolean tryAcquireSlot() {
        int limit = hasForwardedAppends.getAsBoolean() ? MAX_IN_FLIGHT_WHEN_FORWARDED : MAX_IN_FLIGHT;
        int before = inFlight.getAndUpdate(count -> count < limit ? count + 1 : count);
        return before < limit;
    }

    /** Takes as many waiting requests as fit into one entry. */
    private synchronized List<QueuedRequest> nextBatch() {
        List<QueuedRequest> batch = new ArrayList<>();
        long bytes = 0;
        for (@Nullable QueuedRequest head = queue.peek(); head != null; head = queue.peek()) {
            bytes += head.bytes();
            if (!batch.isEmpty() && bytes > EntryCodec.MAX_BYTES / 2) {
                break;
            }
            queue.remove();
            batch.add(head);
        }
        return batch;
    }

    private void send(RaftClientAsynchronousProtocol server, List<QueuedRequest> batch) {
        var unused = submit(server, () -> batch.size() == 1 ? batch.getFirst().request() : join(batch))
                .copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync(
                        (reply, failure) -> {
                            inFlight.decrementAndGet();
                            try {
                                sendQueued(server);
                            } finally {
                                respond(server, batch, reply, failure);
                            }
                        },
                        executor);
    }

    private static CompletableFuture<RaftClientReply> submit(
            RaftClientAsynchronousProtocol server, Supplier<RaftClientRequest> request) {
        try {
            return server.submitClientRequestAsync(request.get());
        } catch (IOException | RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private RaftClientRequest join(List<QueuedRequest> batch) {
        RaftClientRequest first = batch.getFirst().request();
        List<byte[]> entries = batch.stream()
                .map(queued -> queued.request().getMessage().getContent().toByteArray())
                .toList();
        byte[] entry = EntryCodec.join(entries, level.getAsInt());
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(first.getServerId())
                .setGroupId(first.getRaftGroupId())
                .setCallId(CallId.getAndIncrement())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                .setType(first.getType())
                .setTimeoutMs(first.getTimeoutMs())
                .build();
    }

    private static void respond(
            RaftClientAsynchronousProtocol server,
            List<QueuedRequest> batch,
            @Nullable RaftClientReply reply,
            @Nullable Throwable failure) {
        if (batch.size() > 1 && reply != null && reply.getException() instanceof StateMachineException) {
            // Our state machine rejected the joint entry because of one part, so no part is in the log.
            for (QueuedRequest queued : batch) {
                var unused = submit(server, queued::request)
                        .whenComplete((singleReply, singleFailure) -> complete(queued, singleReply, singleFailure));
            }
        } else {
            batch.forEach(queued -> complete(queued, reply, failure));
        }
    }

    private static void complete(QueuedRequest queued, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (reply == null) {
            queued.response()
                    .completeExceptionally(failure == null ? new IOException("the log returned no response") : failure);
            return;
        }
        queued.response()
                .complete(RaftClientReply.newBuilder()
                        .setRequest(queued.request())
                        .setSuccess(reply.isSuccess())
                        .setMessage(reply.getMessage())
                        .setException(reply.getException())
                        .setLogIndex(reply.getLogIndex())
                        .setCommitInfos(reply.getCommitInfos())
                        .build());
    }
}
