package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.FeatureLevels;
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
final class JointAppends {

    /**
     * Maximum number of entries in flight. It equals the limit of one node, so that nothing waits here when only the
     * leader receives requests.
     */
    static final int MAX_UNDER_WAY = 2;

    /** The maximum while other nodes also send entries, which makes each of them smaller. */
    static final int MAX_AMONG_OTHERS = 1;

    /** Maximum queue length. Further requests go directly to Ratis, which has its own limits and rejects the excess. */
    static final int MAX_WAITING = 512;

    private final IntSupplier level;
    private final BooleanSupplier othersAppend;
    private final Duration patience;
    private final Executor executor;
    private final ClientId client = ClientId.randomId();
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger underWay = new AtomicInteger();

    /**
     * Creates an instance with an empty queue.
     *
     * @param level the active feature level
     * @param othersAppend whether other nodes have recently sent entries
     * @param patience the timeout after which an entry without a reply no longer blocks others. Whether it is in the
     *     log is then unknown
     * @param executor handles the replies, which arrive on the thread that applies entries
     */
    JointAppends(IntSupplier level, BooleanSupplier othersAppend, Duration patience, Executor executor) {
        this.patience = patience;
        this.othersAppend = othersAppend;
        this.level = level;
        this.executor = executor;
    }

    private record Waiting(RaftClientRequest request, CompletableFuture<RaftClientReply> answer) {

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
        if (level.getAsInt() < FeatureLevels.neededByJointEntries() || waiting.size() >= MAX_WAITING) {
            return server.submitClientRequestAsync(request);
        }
        CompletableFuture<RaftClientReply> answer = new CompletableFuture<>();
        waiting.add(new Waiting(request, answer));
        sendWaiting(server);
        return answer;
    }

    private void sendWaiting(RaftClientAsynchronousProtocol server) {
        while (!waiting.isEmpty() && isFree()) {
            List<Waiting> group = next();
            if (group.isEmpty()) {
                underWay.decrementAndGet();
            } else {
                send(server, group);
            }
        }
    }

    private boolean isFree() {
        int most = othersAppend.getAsBoolean() ? MAX_AMONG_OTHERS : MAX_UNDER_WAY;
        int before = underWay.getAndUpdate(now -> now < most ? now + 1 : now);
        return before < most;
    }

    /** Takes as many waiting requests as fit into one entry. */
    private synchronized List<Waiting> next() {
        List<Waiting> group = new ArrayList<>();
        long bytes = 0;
        for (@Nullable Waiting head = waiting.peek(); head != null; head = waiting.peek()) {
            bytes += head.bytes();
            if (!group.isEmpty() && bytes > EntryCodec.MAX_BYTES / 2) {
                break;
            }
            waiting.remove();
            group.add(head);
        }
        return group;
    }

    private void send(RaftClientAsynchronousProtocol server, List<Waiting> group) {
        var unused = submitted(
                        server, () -> group.size() == 1 ? group.getFirst().request() : joined(group))
                .copy()
                .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
                .whenCompleteAsync(
                        (reply, failure) -> {
                            underWay.decrementAndGet();
                            try {
                                sendWaiting(server);
                            } finally {
                                answer(server, group, reply, failure);
                            }
                        },
                        executor);
    }

    private static CompletableFuture<RaftClientReply> submitted(
            RaftClientAsynchronousProtocol server, Supplier<RaftClientRequest> request) {
        try {
            return server.submitClientRequestAsync(request.get());
        } catch (IOException | RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private RaftClientRequest joined(List<Waiting> group) {
        RaftClientRequest first = group.getFirst().request();
        List<byte[]> entries = group.stream()
                .map(each -> each.request().getMessage().getContent().toByteArray())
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

    private static void answer(
            RaftClientAsynchronousProtocol server,
            List<Waiting> group,
            @Nullable RaftClientReply reply,
            @Nullable Throwable failure) {
        if (group.size() > 1 && reply != null && reply.getException() instanceof StateMachineException) {
            // Our state machine rejected the joint entry because of one part, so no part is in the log.
            for (Waiting each : group) {
                var unused = submitted(server, each::request).whenComplete((own, broken) -> end(each, own, broken));
            }
        } else {
            group.forEach(each -> end(each, reply, failure));
        }
    }

    private static void end(Waiting each, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (reply == null) {
            each.answer().completeExceptionally(failure == null ? new IOException("the log gave no answer") : failure);
            return;
        }
        each.answer()
                .complete(RaftClientReply.newBuilder()
                        .setRequest(each.request())
                        .setSuccess(reply.isSuccess())
                        .setMessage(reply.getMessage())
                        .setException(reply.getException())
                        .setLogIndex(reply.getLogIndex())
                        .setCommitInfos(reply.getCommitInfos())
                        .build());
    }
}
