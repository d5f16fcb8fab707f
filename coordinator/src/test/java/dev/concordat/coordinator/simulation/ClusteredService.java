package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.simulation.ClusterWorld.Goal;
import dev.concordat.coordinator.simulation.ClusterWorld.Mutant;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.Order;
import dev.concordat.participant.internal.branch.BranchAction;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.branch.ClusterEcho;
import dev.concordat.participant.internal.branch.FenceKind;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.OwningCluster;
import dev.concordat.participant.internal.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.branch.RecoveryPlan;
import dev.concordat.participant.internal.branch.Rendezvous;
import dev.concordat.participant.internal.branch.WaitingSince;
import dev.concordat.participant.internal.initiator.CompletionPlan;
import dev.concordat.participant.internal.request.CommitReply;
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
 * One service of a {@link ClusterWorld}, with its database. It runs the starter's rules for choosing the cluster, checking the
 * votes, naming prepared transactions, phase two and recovery, and sends its headers as text.
 */
final class ClusteredService {

    private static final RecoveryPlan.Bounds BOUNDS =
            new RecoveryPlan.Bounds(Duration.ofMillis(500), Limits.MAX_INQUIRIES);
    private static final long CALL_TIMEOUT = 600;

    final ParticipantName name;
    private final ClusterWorld world;
    private final Gid.Owner owner;

    /** The weight of each configured cluster. */
    private final Map<String, Integer> weights = new TreeMap<>(Map.of(ClusterWorld.DEFAULT, 1));

    /** The time of each PREPARE by its gid. */
    private final Map<String, Long> prepared = new TreeMap<>();

    /** The visible fence rows. As in the real table, their key lacks the cluster. */
    private final Map<BranchKey, FenceKind> fence = new HashMap<>();

    private boolean released;
    private long downUntil;
    private int incarnation;

    /** A response to a business call. */
    private record Response(boolean ok, String branches) {}

    ClusteredService(ClusterWorld world, int number, boolean released) {
        this.world = world;
        this.name = Service.nameOf(number);
        this.owner = new Gid.Owner(ClusterWorld.DEFAULT, name);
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
        downUntil = world.agenda.now() + millis;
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
        return world.agenda.now() >= downUntil;
    }

    private boolean uses(String cluster) {
        return cluster.equals(ClusterWorld.DEFAULT) || (!released && weights.containsKey(cluster));
    }

    private OwningCluster owning(String cluster) {
        return new OwningCluster(cluster, cluster.equals(ClusterWorld.DEFAULT), !released);
    }

    /** Begins a transaction that writes here and at each of the callees, which call one another. Failed calls are rethrown. */
    void begin(TransactionId id, List<ClusteredService> callees) {
        if (!isUp()) {
            return;
        }
        // The view of which clusters are up is sometimes stale.
        boolean stale = world.random.nextInt(4) == 0;
        List<String> usable = weights.keySet().stream()
                .filter(cluster ->
                        uses(cluster) && (stale || world.cluster(cluster).isUp()))
                .toList();
        OwningCluster cluster =
                owning(Rendezvous.choose(id.value(), usable, one -> one, one -> weights.getOrDefault(one, 0))
                        .orElse(ClusterWorld.DEFAULT));
        BranchRegistry registry = BranchRegistry.ofInitiator(name, false);
        ClusterEcho echo = new ClusterEcho(cluster);
        work(id, cluster, registry, echo, callees, () -> {
            CompletionPlan.Step step = CompletionPlan.of(registry.conclusion());
            echo.misplaced(ClusterWorld.DEFAULT).forEach((other, branches) -> {
                world.reached.add(Goal.MISPLACED_BRANCH_ABORTED);
                world.cluster(other).abort(id, branches);
            });
            if (step instanceof CompletionPlan.Step.Commit commit) {
                world.cluster(cluster.id()).commit(id, commit.branches(), reply -> decided(id, cluster, reply));
                return;
            }
            if (step instanceof CompletionPlan.Step.Abort abort) {
                world.cluster(cluster.id()).abort(id, abort.abort().branches());
            }
            world.reported.put(id, false);
        });
    }

    private void decided(TransactionId id, OwningCluster cluster, CommitReply reply) {
        world.reported.put(id, reply instanceof CommitReply.Committed);
        if (reply instanceof CommitReply.Committed) {
            note(Goal.COMMITTED_AT_THE_ADDED_CLUSTER, cluster.id().equals("c"));
            note(
                    Goal.COMMITTED_WHILE_ANOTHER_CLUSTER_WAS_DOWN,
                    !world.clusters.values().stream().allMatch(SimulatedCluster::isUp));
            note(
                    Goal.COMMITTED_THROUGH_A_RELEASED_STARTER,
                    world.services.stream().anyMatch(service -> service.released));
        }
    }

    private void note(Goal goal, boolean reached) {
        if (reached) {
            world.reached.add(goal);
        }
    }

    private void handle(String text, List<ClusteredService> callees, Consumer<Response> respond) {
        TransactionHeader header = TransactionHeader.parse(text);
        String named = released || header.cluster() == null ? ClusterWorld.DEFAULT : header.cluster();
        if (!uses(named)) {
            world.reached.add(Goal.UNKNOWN_CLUSTER_REJECTED);
            respond.accept(new Response(false, ""));
            return;
        }
        OwningCluster cluster =
                new OwningCluster(named, named.equals(ClusterWorld.DEFAULT), !released && header.cluster() != null);
        BranchRegistry registry = BranchRegistry.ofCall(header.branch(), name);
        ClusterEcho echo = new ClusterEcho(cluster);
        work(
                header.transaction(),
                cluster,
                registry,
                echo,
                callees,
                () -> respond.accept(new Response(
                        true, (released ? registry.report() : echo.echo(registry.report())).formatCompact())));
    }

    private void work(
            TransactionId id,
            OwningCluster cluster,
            BranchRegistry registry,
            ClusterEcho echo,
            List<ClusteredService> callees,
            Runnable then) {
        BranchId local = registry.openLocal();
        BranchKey key = cluster.key(id, local);
        boolean fenced = fence.containsKey(row(key));
        if (!fenced) {
            prepared.put(new Gid(owner, key, Duration.ofMillis(ClusterWorld.TIMEOUT)).format(), world.agenda.now());
        }
        registry.voted(local, fenced ? Vote.REFUSED : Vote.PREPARED);
        if (callees.isEmpty()) {
            then.run();
            return;
        }
        BranchId call = registry.openCall();
        String header = new TransactionHeader(id, Duration.ofMillis(ClusterWorld.TIMEOUT), call)
                .withCluster(cluster.parameter())
                .format();
        call(header, callees, response -> {
            if (response == null) {
                registry.lost(call, callees.getFirst().name, "no response");
            } else if (response.ok()) {
                BranchesHeader votes = BranchesHeader.parse(response.branches());
                boolean unchecked = released || world.is(Mutant.ACCEPTS_A_VOTE_WITHOUT_THE_CLUSTER);
                registry.answered(call, unchecked ? votes : echo.check(votes, registry));
            } else {
                registry.failed(call, BranchesHeader.parse(response.branches()));
                registry.setRollbackOnly("requested", "a call failed");
            }
            then.run();
        });
    }

    private void call(String header, List<ClusteredService> callees, Consumer<@Nullable Response> then) {
        int caller = incarnation;
        AtomicBoolean ended = new AtomicBoolean();
        Consumer<@Nullable Response> once = response -> {
            if (incarnation == caller && !ended.getAndSet(true)) {
                then.accept(response);
            }
        };
        world.agenda.after(CALL_TIMEOUT * callees.size(), () -> once.accept(null));
        ClusteredService callee = callees.getFirst();
        world.send(() -> {
            if (callee.isUp()) {
                callee.handle(
                        header,
                        callees.subList(1, callees.size()),
                        response -> world.send(() -> once.accept(response)));
            }
        });
    }

    /** Executes an order if this service polls that cluster; returns whether it is done. */
    boolean receive(String cluster, Order order, TransactionId id, BranchId branch) {
        return isUp() && uses(cluster) && execute(order, owning(cluster).key(id, branch));
    }

    private boolean execute(Order order, BranchKey key) {
        PhaseTwoPlan plan = new PhaseTwoPlan(order, null);
        PhaseTwoPlan.Step step = plan.start();
        while (true) {
            switch (step) {
                case PhaseTwoPlan.Step.FindPrepared find ->
                    step = plan.found(prepared.keySet().stream()
                            .filter(gid -> gid.startsWith(Gid.prefix(owner, key)))
                            .findFirst()
                            .orElse(null));
                case PhaseTwoPlan.Step.FindFence find -> step = plan.fenced(fence.get(row(key)));
                case PhaseTwoPlan.Step.Perform perform -> step = plan.performed(perform(perform, key));
                case PhaseTwoPlan.Step.Busy busy -> {
                    return false;
                }
                case PhaseTwoPlan.Step.Answered answered -> {
                    return answered.answer().result() == CommitResult.DONE
                            || answered.answer().result() == AbortResult.DONE;
                }
            }
        }
    }

    private PhaseTwoPlan.Effect perform(PhaseTwoPlan.Step.Perform step, BranchKey key) {
        if (step.move() instanceof BranchAction.LeaveTombstone) {
            // The insert waits for the uncommitted fence row of the same branch under another cluster.
            if (prepared.keySet().stream()
                    .anyMatch(gid -> Gid.branchOf(gid).orElseThrow().equals(row(key)))) {
                return PhaseTwoPlan.Effect.BUSY;
            }
            fence.put(row(key), FenceKind.TOMBSTONE);
        } else {
            prepared.remove(step.gid());
            if (step.move() instanceof BranchAction.CommitPrepared) {
                fence.put(row(key), FenceKind.WORK);
            }
        }
        return PhaseTwoPlan.Effect.DONE;
    }

    private static BranchKey row(BranchKey key) {
        return new BranchKey(key.transaction(), key.branch());
    }

    private void recover() {
        world.agenda.after(world.random.nextLong(500, 4_000), this::recover);
        if (!isUp()) {
            return;
        }
        List<RecoveryPlan.Waiting> found = new ArrayList<>();
        prepared.forEach((text, at) -> {
            Gid gid = Gid.parse(owner, text).orElseThrow();
            found.add(new RecoveryPlan.Waiting(gid.key(), Duration.ofMillis(world.agenda.now() - at), gid.timeout()));
        });
        for (String cluster : world.clusters.keySet()) {
            if (uses(cluster)) {
                inquire(
                        cluster,
                        world.is(Mutant.INQUIRES_AT_THE_DEFAULT_CLUSTER) ? ClusterWorld.DEFAULT : cluster,
                        found);
            } else if (world.is(Mutant.INQUIRES_ABOUT_AN_UNCONFIGURED_CLUSTER_AT_THE_DEFAULT)) {
                inquire(cluster, ClusterWorld.DEFAULT, found);
            } else {
                note(Goal.UNCONFIGURED_BRANCH_LEFT_PREPARED, hasPrepared(cluster));
            }
        }
    }

    private void inquire(String cluster, String at, List<RecoveryPlan.Waiting> found) {
        RecoveryPlan plan =
                new RecoveryPlan(name, owning(cluster), found, new WaitingSince(), world.agenda.nanos(), BOUNDS);
        if (plan.start() instanceof RecoveryPlan.Step.Ask ask) {
            world.cluster(at).inquire(ask.inquiries(), outcomes -> {
                RecoveryPlan.Step step = plan.answered(outcomes);
                while (isUp() && step instanceof RecoveryPlan.Step.CarryOut ordered) {
                    ordered.branches().forEach(key -> execute(ordered.order(), key));
                    note(
                            Goal.COMMITTED_BY_INQUIRY_AT_ANOTHER_CLUSTER,
                            ordered.order() == Order.COMMIT && !cluster.equals(ClusterWorld.DEFAULT));
                    step = plan.carriedOut();
                }
            });
        }
    }
}
