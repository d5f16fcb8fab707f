package dev.concordat.verification.e2e;

import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.verification.e2e.FaultProxy.Forwarding;
import dev.concordat.verification.e2e.FaultProxy.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Records, holds back and adds the orders that one service polls through {@link FaultProxy proxies}. Thread-safe. */
final class PollInterceptor implements FaultProxy.Interceptor {

    private record OpenPoll(String channel, CompletableFuture<Reply> reply) {}

    private final List<OpenPoll> openPolls = new CopyOnWriteArrayList<>();
    private final List<PollOrder> received = new CopyOnWriteArrayList<>();
    private final Map<String, Trap> trapsByAction = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<List<BranchResult>>> resultsByOrder = new ConcurrentHashMap<>();

    /** Returns the actions that the coordinators have ordered for this transaction. */
    List<String> actions(String transaction) {
        return received.stream()
                .filter(order -> order.branches().stream()
                        .anyMatch(branch -> branch.transaction().equals(transaction)))
                .map(PollOrder::action)
                .toList();
    }

    /** Holds every order with this action, also the repeated ones, before the service receives it. */
    Trap catchOrders(String action) {
        return trapsByAction.computeIfAbsent(action, name -> new Trap(name, Trap.Point.RESPONSE));
    }

    /** Removes all traps and releases the orders that they hold. */
    void clear() {
        trapsByAction.values().forEach(Trap::release);
        trapsByAction.clear();
    }

    /** Responds to a poll with an order that no coordinator has sent, and returns the result that the service reports. */
    String order(String action, BranchCall branch) {
        PollOrder order =
                new PollOrder(UUID.randomUUID().toString(), action, Sample.CLUSTER, List.of(branch), null, null);
        Reply reply = new Reply(
                200,
                Map.of("Content-Type", List.of("application/json")),
                Json.wire().write(new PollResponse(order)));
        CompletableFuture<List<BranchResult>> results = new CompletableFuture<>();
        resultsByOrder.put(order.id(), results);
        await().atMost(Sample.LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> openPolls.stream().anyMatch(poll -> poll.reply().complete(reply)));
        return results.orTimeout(Sample.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join()
                .getFirst()
                .result();
    }

    @Override
    public Reply exchange(String path, String body, Forwarding forwarding) throws IOException, InterruptedException {
        if (!path.equals(PollRequest.PATH)) {
            return forwarding.send();
        }
        PollRequest request = Json.wire().read(body, PollRequest.class);
        CompletableFuture<List<BranchResult>> results =
                request.order() == null ? null : resultsByOrder.remove(request.order());
        if (results != null) {
            results.complete(request.results());
        }
        OpenPoll poll = new OpenPoll(request.channel(), new CompletableFuture<>());
        // Polls on another channel belong to a process that was killed.
        openPolls.removeIf(other -> other.reply().isDone() || !other.channel().equals(poll.channel()));
        if (request.timeout() != null) {
            openPolls.add(poll);
        }
        Thread.startVirtualThread(() -> forward(forwarding, poll.reply()));
        try {
            return poll.reply().get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    /** If the poll already has a reply, the coordinator's order is lost, and the coordinator sends it again. */
    private void forward(Forwarding forwarding, CompletableFuture<Reply> result) {
        try {
            Reply reply = forwarding.send();
            PollOrder order = reply.status() == 200
                    ? Json.wire().read(reply.body(), PollResponse.class).order()
                    : null;
            if (order != null && !passes(order)) {
                throw new IOException("a trap broke the connection");
            }
            result.complete(reply);
        } catch (IOException | InterruptedException | RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    private boolean passes(PollOrder order) {
        received.add(order);
        Trap trap = trapsByAction.get(order.action());
        return trap == null || trap.pass(Trap.Point.RESPONSE);
    }
}
