package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.dispatch.BranchKey;
import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.Verb;
import dev.concordat.coordinator.dispatch.poll.SteppedChannel;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates delivery by polling: the leader's production channels, the relay between nodes, and instances whose polls,
 * orders and results are lost, duplicated and late. An instance polls only while orders are coming, so that a quiet run
 * has no events.
 */
final class Polling {

    private static final Duration TIMEOUT = Duration.ofMillis(400);
    private static final long MARGIN = 300;
    private static final long PAUSE = 50;
    private static final int SLOTS = 3;

    private final SimulationContext context;
    private final Map<String, Poller> pollers = new TreeMap<>();
    private final List<Map<String, SteppedChannel>> channels = new ArrayList<>();
    private final Set<String> received = new HashSet<>();
    private int orders;

    Polling(SimulationContext context) {
        this.context = context;
        for (int i = 0; i < Network.NODES; i++) {
            channels.add(new TreeMap<>());
        }
    }

    /** The node stopped leading or died. */
    void close(SimulatedNode node) {
        channels.get(node.number).values().forEach(SteppedChannel::close);
        channels.get(node.number).clear();
    }

    private SteppedChannel channel(SimulatedNode leader, SimulatedService.Instance instance) {
        return channels.get(leader.number).computeIfAbsent(instance.url(), url -> new SteppedChannel(leader));
    }

    /** Two nodes may believe that they lead; either can be chosen. */
    private @Nullable SimulatedNode anyLeader() {
        List<SimulatedNode> ready =
                Arrays.stream(context.nodes).filter(SimulatedNode::isReady).toList();
        return ready.isEmpty() ? null : ready.get(context.random.nextInt(ready.size()));
    }

    void post(
            SimulatedNode from,
            SimulatedService.Instance to,
            @Nullable String targetInstance,
            Verb verb,
            List<BranchKey> keys,
            long limit,
            Consumer<CallResult> callback) {
        PollOrder order = new PollOrder(
                "o" + orders++,
                verb.name(),
                "concordat",
                keys.stream()
                        .map(key -> new BranchCall(
                                key.transaction().value(), key.branch().value()))
                        .toList(),
                targetInstance);
        context.checks.callRate().recordCall(context.eventQueue.now());
        CompletableFuture<CallResult> result = new CompletableFuture<>();
        var unused = result.thenAccept(callback);
        CallResult noLeader = new CallResult.NotCalled("no leader could be reached");
        SimulatedNode leader = from.isReady() ? from : anyLeader();
        if (leader == null) {
            context.eventQueue.after(1, () -> result.complete(noLeader));
        } else if (leader.equals(from)) {
            deliver(leader, to, order, limit, result::complete);
        } else {
            context.eventQueue.after(limit + MARGIN, () -> result.complete(noLeader));
            context.network.send(from.number, leader.number, () -> {
                if (leader.isReady()) {
                    deliver(
                            leader,
                            to,
                            order,
                            limit,
                            ended -> context.network.send(leader.number, from.number, () -> result.complete(ended)));
                }
            });
        }
    }

    private void deliver(
            SimulatedNode leader,
            SimulatedService.Instance to,
            PollOrder order,
            long limit,
            Consumer<CallResult> callback) {
        SteppedChannel channel = channel(leader, to);
        channel.deliver(order, Duration.ofMillis(limit), callback);
        if (to.isUp()) {
            pollers.computeIfAbsent(to.url(), url -> new Poller(to)).wake(limit);
        } else {
            // The order went to the poll that the instance had open when it died.
            channel.disconnected(order.id());
        }
    }

    /** The slots of one instance. Its events die with the process, which frees the slots. */
    private final class Poller {
        private final SimulatedService.Instance instance;
        private final boolean[] used = new boolean[SLOTS];
        private final int[] generation = new int[SLOTS];
        private long wantedUntil;

        Poller(SimulatedService.Instance instance) {
            this.instance = instance;
        }

        void wake(long limit) {
            wantedUntil = Math.max(wantedUntil, context.eventQueue.now() + limit);
            for (int slot = 0; slot < SLOTS; slot++) {
                if (!used[slot]) {
                    poll(request(slot, null, null));
                }
            }
        }

        void died() {
            Arrays.fill(used, false);
        }

        private PollRequest request(int slot, @Nullable String order, @Nullable List<BranchResult> results) {
            return new PollRequest("bank", instance.id(), slot, TIMEOUT, order, results);
        }

        private void poll(PollRequest request) {
            int slot = request.slot();
            int ownGeneration = ++generation[slot];
            if (context.eventQueue.now() > wantedUntil) {
                used[slot] = false;
                return;
            }
            used[slot] = true;
            SimulatedNode leader = anyLeader();
            instance.after(leader == null ? PAUSE : TIMEOUT.toMillis() + MARGIN, () -> {
                if (generation[slot] == ownGeneration) {
                    poll(request);
                }
            });
            if (leader != null) {
                Runnable arrival = () -> arrive(leader, request, ownGeneration);
                context.network.send(instance.place(), leader.number, arrival);
                if (context.faults.doublesMessage()) {
                    context.network.send(instance.place(), leader.number, arrival);
                }
            }
        }

        private void arrive(SimulatedNode leader, PollRequest request, int ownGeneration) {
            if (!leader.isReady()) {
                return;
            }
            SteppedChannel channel = channel(leader, instance);
            channel.poll(request, response -> {
                if (instance.isUp()) {
                    context.network.send(
                            leader.number,
                            instance.place(),
                            () -> receive(request.slot(), ownGeneration, response.order()));
                } else {
                    channel.disconnected(
                            response.order() == null ? null : response.order().id());
                }
            });
        }

        private void receive(int slot, int ownGeneration, @Nullable PollOrder order) {
            if (!instance.isUp() || generation[slot] != ownGeneration || !used[slot]) {
                return;
            }
            if (order == null) {
                poll(request(slot, null, null));
                return;
            }
            generation[slot]++;
            context.cover(received.add(order.id()) ? CoverageGoal.ORDER_POLLED : CoverageGoal.ORDER_POLLED_AGAIN);
            List<BranchKey> keys = order.branches().stream()
                    .map(call -> new BranchKey(TransactionId.parse(call.transaction()), new BranchId(call.branch())))
                    .toList();
            instance.execute(
                    Verb.valueOf(order.action()),
                    order.instance(),
                    keys,
                    results -> poll(request(slot, order.id(), results)));
        }
    }

    /** The process died. */
    void died(SimulatedService.Instance instance) {
        Poller poller = pollers.get(instance.url());
        if (poller != null) {
            poller.died();
        }
    }
}
