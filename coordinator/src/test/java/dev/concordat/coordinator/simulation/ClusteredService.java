package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.simulation.MultiClusterSimulation.ClusterMutant;
import dev.concordat.coordinator.simulation.MultiClusterSimulation.Goal;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchAction;
import dev.concordat.participant.internal.transaction.branch.BranchClusterCheck;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.InDoubtAges;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OrderType;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.transaction.branch.RecoveryPlan;
import dev.concordat.participant.internal.transaction.branch.RendezvousHash;
import dev.concordat.participant.internal.transaction.initiator.CompletionPlan;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One service of a {@link MultiClusterSimulation}, with its database. It runs the starter's rules for choosing the cluster, checking the
 * votes, naming prepared transactions, phase two and recovery, and sends its headers as text.
 */
final class ClusteredService {

    private static final RecoveryPlan.Limits BOUNDS =
            new RecoveryPlan.Limits(Duration.ofMillis(500), Limits.MAX_INQUIRIES);
    private static final long CALL_TIMEOUT = 600;

    final ParticipantName name;
    private final MultiClusterSimulation context;
    private final Gid.Owner owner;

    /** The weight of each configured cluster. */
    private final Map<String, Integer> weights = new TreeMap<>(Map.of(MultiClusterSimulation.DEFAULT, 1));

    /** The time of each PREPARE by its gid. */
    private final Map<String, Long> prepared = new TreeMap<>();

    /** The visible fence rows. As in the real table, their key lacks the cluster. */
    private final Map<BranchKey, FenceKind> fence = new HashMap<>();

    private boolean released;
    private long downUntil;
    private int incarnation;

    /** A response to a business call. */
    private record Response(boolean ok, String branches) {}

    ClusteredService(MultiClusterSimulation context, int number, boolean released) {
        this.context = context;
        this.name = SimulatedService.nameOf(number);
        this.owner = new Gid.Owner(MultiClusterSimulation.DEFAULT, name);
        this.released = released;
        recover();
    }

    void use(String cluster, int weight) {
        weights.put(cluster, weight);
    }

    void remove(String cluster) {
        weights.remove(cluster);
    }

    void upgrade() {
        released = false;
    }

    void crash(long millis) {
        downUntil = context.eventQueue.now() + millis;
        incarnation++;
    }

    boolean hasPrepared(String cluster) {
        return prepared.keySet().stream().anyMatch(gid -> gid.startsWith(Gid.PREFIX + cluster + ":"));
    }

    boolean hasCommitted(TransactionId id) {
        return fence.entrySet().stream()
                .anyMatch(row -> row.getKey().transaction().equals(id) && row.getValue() == FenceKind.WORK);
    }

    private boolean isUp() {
        return context.eventQueue.now() >= downUntil;
    }

    private boolean uses(String cluster) {
        return cluster.equals(MultiClusterSimulation.DEFAULT) || (!released && weights.containsKey(cluster));
    }

    private OwningCluster owning(String cluster) {
        return new OwningCluster(cluster, cluster.equals(MultiClusterSimulation.DEFAULT), !released);
    }

    /** Begins a transaction that writes here and at each of the callees, which call one another. Failed calls are rethrown. */
    void begin(TransactionId id, List<ClusteredService> callees) {
        if (!isUp()) {
            return;
        }
        // The view of which clusters are up is sometimes stale.
        boolean stale = context.random.nextInt(4) == 0;
        List<String> usable = weights.keySet().stream()
                .filter(cluster ->
                        uses(cluster) && (stale || context.cluster(cluster).isUp()))
                .toList();
        OwningCluster cluster =
                owning(RendezvousHash.choose(id.value(), usable, one -> one, one -> weights.getOrDefault(one, 0))
                        .orElse(MultiClusterSimulation.DEFAULT));
        BranchRegistry registry = BranchRegistry.ofInitiator(name, false);
        BranchClusterCheck echo = new BranchClusterCheck(cluster);
        work(id, cluster, registry, echo, callees, () -> {
            CompletionPlan.Step step = CompletionPlan.of(registry.sealForCompletion());
            echo.wrongClusterBranches(MultiClusterSimulation.DEFAULT).forEach((other, branches) -> {
                context.reached.add(Goal.MISPLACED_BRANCH_ABORTED);
                context.cluster(other).abort(id, branches);
            });
            if (step instanceof CompletionPlan.Step.Commit commit) {
                context.cluster(cluster.id()).commit(id, commit.branches(), reply -> decided(id, cluster, reply));
                return;
            }
            if (step instanceof CompletionPlan.Step.Abort abort) {
                context.cluster(cluster.id()).abort(id, abort.abort().branches());
            }
            context.reported.put(id, false);
        });
    }

    private void decided(TransactionId id, OwningCluster cluster, CommitReply reply) {
        context.reported.put(id, reply instanceof CommitReply.Committed);
        if (reply instanceof CommitReply.Committed) {
            note(Goal.COMMITTED_AT_THE_ADDED_CLUSTER, cluster.id().equals("c"));
            note(
                    Goal.COMMITTED_WHILE_ANOTHER_CLUSTER_WAS_DOWN,
                    !context.clusters.values().stream().allMatch(SimulatedCluster::isUp));
            note(
                    Goal.COMMITTED_THROUGH_A_RELEASED_STARTER,
                    context.services.stream().anyMatch(service -> service.released));
        }
    }

    private void note(Goal goal, boolean reached) {
        if (reached) {
            context.reached.add(goal);
        }
    }

    private void handle(String text, List<ClusteredService> callees, Consumer<Response> respond) {
        TransactionHeader header = TransactionHeader.parse(text);
        String named = released || header.cluster() == null ? MultiClusterSimulation.DEFAULT : header.cluster();
        if (!uses(named)) {
            context.reached.add(Goal.UNKNOWN_CLUSTER_REJECTED);
            respond.accept(new Response(false, ""));
            return;
        }
        OwningCluster cluster = new OwningCluster(
                named, named.equals(MultiClusterSimulation.DEFAULT), !released && header.cluster() != null);
        BranchRegistry registry = BranchRegistry.ofCall(header.branch(), name);
        BranchClusterCheck echo = new BranchClusterCheck(cluster);
        work(
                header.transaction(),
                cluster,
                registry,
                echo,
                callees,
                () -> respond.accept(new Response(
                        true,
                        (released ? registry.sealAndReport() : echo.addClusterIds(registry.sealAndReport()))
                                .formatCompact())));
    }

    private void work(
            TransactionId id,
            OwningCluster cluster,
            BranchRegistry registry,
            BranchClusterCheck echo,
            List<ClusteredService> callees,
            Runnable callback) {
        BranchId local = registry.local().open();
        BranchKey key = cluster.key(id, local);
        boolean fenced = fence.containsKey(row(key));
        if (!fenced) {
            prepared.put(
                    new Gid(owner, key, Duration.ofMillis(MultiClusterSimulation.TIMEOUT)).format(),
                    context.eventQueue.now());
        }
        registry.local().recordVote(local, fenced ? Vote.REFUSED : Vote.PREPARED);
        if (callees.isEmpty()) {
            callback.run();
            return;
        }
        BranchId call = registry.calls().open();
        String header = new TransactionHeader(id, Duration.ofMillis(MultiClusterSimulation.TIMEOUT), call)
                .withCluster(cluster.headerParameter())
                .format();
        call(header, callees, response -> {
            if (response == null) {
                registry.calls().recordLost(call, callees.getFirst().name, "no response");
            } else if (response.ok()) {
                BranchesHeader votes = BranchesHeader.parse(response.branches());
                boolean unchecked = released || context.is(ClusterMutant.ACCEPTS_A_VOTE_WITHOUT_THE_CLUSTER);
                registry.calls().recordResponse(call, unchecked ? votes : echo.check(votes, registry));
            } else {
                registry.calls().recordErrorResponse(call, BranchesHeader.parse(response.branches()));
                registry.setRollbackOnly(AbortCode.REQUESTED, "a call failed");
            }
            callback.run();
        });
    }

    private void call(String header, List<ClusteredService> callees, Consumer<@Nullable Response> callback) {
        int caller = incarnation;
        AtomicBoolean ended = new AtomicBoolean();
        Consumer<@Nullable Response> once = response -> {
            if (incarnation == caller && !ended.getAndSet(true)) {
                callback.accept(response);
            }
        };
        context.eventQueue.after(CALL_TIMEOUT * callees.size(), () -> once.accept(null));
        ClusteredService callee = callees.getFirst();
        context.send(() -> {
            if (callee.isUp()) {
                callee.handle(
                        header,
                        callees.subList(1, callees.size()),
                        response -> context.send(() -> once.accept(response)));
            }
        });
    }

    /** Executes an order if this service polls that cluster; returns whether it is done. */
    boolean receive(String cluster, Order order, TransactionId id, BranchId branch) {
        return isUp() && uses(cluster) && execute(order, owning(cluster).key(id, branch));
    }

    private boolean execute(Order order, BranchKey key) {
        PhaseTwoPlan<?> plan = new PhaseTwoPlan<>(OrderType.of(order), null);
        PhaseTwoPlan.Step<?> step = plan.start();
        while (true) {
            switch (step) {
                case PhaseTwoPlan.Step.FindPrepared<?> find ->
                    step = plan.onPreparedLookup(prepared.keySet().stream()
                            .filter(gid -> gid.startsWith(Gid.prefix(owner, key)))
                            .findFirst()
                            .orElse(null));
                case PhaseTwoPlan.Step.FindFence<?> find -> step = plan.onFenceLookup(fence.get(row(key)));
                case PhaseTwoPlan.Step.Perform<?> perform -> step = plan.onPerformed(perform(perform, key));
                case PhaseTwoPlan.Step.Busy<?> busy -> {
                    return false;
                }
                case PhaseTwoPlan.Step.Done<?> done -> {
                    return done.result().result() == CommitResult.DONE
                            || done.result().result() == AbortResult.DONE;
                }
            }
        }
    }

    private PhaseTwoPlan.Effect perform(PhaseTwoPlan.Step.Perform<?> step, BranchKey key) {
        if (step.action() instanceof BranchAction.WriteTombstone) {
            // The insert waits for the uncommitted fence row of the same branch under another cluster.
            if (prepared.keySet().stream()
                    .anyMatch(gid -> Gid.branchOf(gid).orElseThrow().equals(row(key)))) {
                return PhaseTwoPlan.Effect.BUSY;
            }
            fence.put(row(key), FenceKind.TOMBSTONE);
        } else {
            prepared.remove(step.gid());
            if (step.action() instanceof BranchAction.CommitPrepared) {
                fence.put(row(key), FenceKind.WORK);
            }
        }
        return PhaseTwoPlan.Effect.DONE;
    }

    private static BranchKey row(BranchKey key) {
        return new BranchKey(key.transaction(), key.branch());
    }

    private void recover() {
        context.eventQueue.after(context.random.nextLong(500, 4_000), this::recover);
        if (!isUp()) {
            return;
        }
        List<RecoveryPlan.WaitingBranch> found = new ArrayList<>();
        prepared.forEach((text, at) -> {
            Gid gid = Gid.parse(owner, text).orElseThrow();
            found.add(new RecoveryPlan.WaitingBranch(
                    gid.key(), Duration.ofMillis(context.eventQueue.now() - at), gid.timeout()));
        });
        for (String cluster : context.clusters.keySet()) {
            if (uses(cluster)) {
                inquire(
                        cluster,
                        context.is(ClusterMutant.INQUIRES_AT_THE_DEFAULT_CLUSTER)
                                ? MultiClusterSimulation.DEFAULT
                                : cluster,
                        found);
            } else if (context.is(ClusterMutant.INQUIRES_ABOUT_AN_UNCONFIGURED_CLUSTER_AT_THE_DEFAULT)) {
                inquire(cluster, MultiClusterSimulation.DEFAULT, found);
            } else {
                note(Goal.UNCONFIGURED_BRANCH_LEFT_PREPARED, hasPrepared(cluster));
            }
        }
    }

    private void inquire(String cluster, String at, List<RecoveryPlan.WaitingBranch> found) {
        RecoveryPlan plan =
                new RecoveryPlan(name, owning(cluster), found, new InDoubtAges(), context.eventQueue.nanos(), BOUNDS);
        if (plan.start() instanceof RecoveryPlan.Step.Inquire inquire) {
            context.cluster(at).inquire(inquire.inquiries(), outcomes -> {
                RecoveryPlan.Step step = plan.onResponse(outcomes);
                while (isUp() && step instanceof RecoveryPlan.Step.Execute ordered) {
                    ordered.branches().forEach(key -> execute(ordered.order(), key));
                    note(
                            Goal.COMMITTED_BY_INQUIRY_AT_ANOTHER_CLUSTER,
                            ordered.order() == Order.COMMIT && !cluster.equals(MultiClusterSimulation.DEFAULT));
                    step = plan.onExecuted();
                }
            });
        }
    }
}
