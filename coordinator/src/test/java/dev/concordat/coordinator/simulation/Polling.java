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

    private final World world;
    private final Map<String, Poller> pollers = new TreeMap<>();
    private final List<Map<String, SteppedChannel>> channels = new ArrayList<>();
    private final Set<String> received = new HashSet<>();
    private int orders;

    Polling(World world) {
        this.world = world;
        for (int i = 0; i < Network.NODES; i++) {
            channels.add(new TreeMap<>());
        }
    }

    /** The node stopped leading or died. */
    void close(Node node) {
        channels.get(node.number).values().forEach(SteppedChannel::close);
        channels.get(node.number).clear();
    }

    private SteppedChannel channel(Node leader, Service.Instance instance) {
        return channels.get(leader.number).computeIfAbsent(instance.url(), url -> new SteppedChannel(leader));
    }

    /** Two nodes may believe that they lead; either can be chosen. */
    private @Nullable Node anyLeader() {
        List<Node> ready = Arrays.stream(world.nodes).filter(Node::isReady).toList();
        return ready.isEmpty() ? null : ready.get(world.random.nextInt(ready.size()));
    }

    void post(
            Node from,
            Service.Instance to,
            @Nullable String meant,
            Verb verb,
            List<BranchKey> keys,
            long bound,
            Consumer<CallResult> then) {
        PollOrder order = new PollOrder(
                "o" + orders++,
                verb.name(),
                "concordat",
                keys.stream()
                        .map(key -> new BranchCall(
                                key.transaction().value(), key.branch().value()))
                        .toList(),
                meant);
        world.checks.pace().called(world.agenda.now());
        CompletableFuture<CallResult> result = new CompletableFuture<>();
        var unused = result.thenAccept(then);
        CallResult noLeader = new CallResult.NotCalled("no leader could be reached");
        Node leader = from.isReady() ? from : anyLeader();
        if (leader == null) {
            world.agenda.after(1, () -> result.complete(noLeader));
        } else if (leader.equals(from)) {
            deliver(leader, to, order, bound, result::complete);
        } else {
            world.agenda.after(bound + MARGIN, () -> result.complete(noLeader));
            world.network.send(from.number, leader.number, () -> {
                if (leader.isReady()) {
                    deliver(
                            leader,
                            to,
                            order,
                            bound,
                            ended -> world.network.send(leader.number, from.number, () -> result.complete(ended)));
                }
            });
        }
    }

    private void deliver(Node leader, Service.Instance to, PollOrder order, long bound, Consumer<CallResult> then) {
        SteppedChannel channel = channel(leader, to);
        channel.deliver(order, Duration.ofMillis(bound), then);
        if (to.isUp()) {
            pollers.computeIfAbsent(to.url(), url -> new Poller(to)).wake(bound);
        } else {
            // The order went to the poll that the instance had open when it died.
            channel.disconnected(order.id());
        }
    }

    /** The slots of one instance. Its events die with the process, which frees the slots. */
    private final class Poller {
        private final Service.Instance instance;
        private final boolean[] used = new boolean[SLOTS];
        private final int[] generation = new int[SLOTS];
        private long wantedUntil;

        Poller(Service.Instance instance) {
            this.instance = instance;
        }

        void wake(long bound) {
            wantedUntil = Math.max(wantedUntil, world.agenda.now() + bound);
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
            int mine = ++generation[slot];
            if (world.agenda.now() > wantedUntil) {
                used[slot] = false;
                return;
            }
            used[slot] = true;
            Node leader = anyLeader();
            instance.after(leader == null ? PAUSE : TIMEOUT.toMillis() + MARGIN, () -> {
                if (generation[slot] == mine) {
                    poll(request);
                }
            });
            if (leader != null) {
                Runnable arrival = () -> arrive(leader, request, mine);
                world.network.send(instance.place(), leader.number, arrival);
                if (world.faults.doublesMessage()) {
                    world.network.send(instance.place(), leader.number, arrival);
                }
            }
        }

        private void arrive(Node leader, PollRequest request, int mine) {
            if (!leader.isReady()) {
                return;
            }
            SteppedChannel channel = channel(leader, instance);
            channel.poll(request, response -> {
                if (instance.isUp()) {
                    world.network.send(
                            leader.number, instance.place(), () -> receive(request.slot(), mine, response.order()));
                } else {
                    channel.disconnected(
                            response.order() == null ? null : response.order().id());
                }
            });
        }

        private void receive(int slot, int mine, @Nullable PollOrder order) {
            if (!instance.isUp() || generation[slot] != mine || !used[slot]) {
                return;
            }
            if (order == null) {
                poll(request(slot, null, null));
                return;
            }
            generation[slot]++;
            world.saw(received.add(order.id()) ? CoverageGoal.ORDER_POLLED : CoverageGoal.ORDER_POLLED_AGAIN);
            List<BranchKey> keys = order.branches().stream()
                    .map(call -> new BranchKey(TransactionId.parse(call.transaction()), new BranchId(call.branch())))
                    .toList();
            instance.carryOut(
                    Verb.valueOf(order.action()),
                    order.instance(),
                    keys,
                    results -> poll(request(slot, order.id(), results)));
        }
    }

    /** The process died. */
    void died(Service.Instance instance) {
        Poller poller = pollers.get(instance.url());
        if (poller != null) {
            poller.died();
        }
    }
}
