package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A simulation of services that use several clusters. While transactions run through chains of three services, one cluster is
 * added, one is drained and removed, and one is killed for a while. Each service changes its configuration at its own time, and
 * some run a released starter. A cluster is the production state machine behind an ideal log; {@link Simulation} covers the log.
 */
final class MultiClusterSimulation {

    static final String DEFAULT = "a";
    static final String HALF_DONE = "half done";
    static final long TIMEOUT = 3_000;

    private static final long FAULT_PHASE = 20_000;
    private static final long SETTLE = 15_000;
    private static final int TRANSACTIONS = 40;

    /** A fault that the checks must detect. */
    enum ClusterMutant {
        INQUIRES_AT_THE_DEFAULT_CLUSTER,
        INQUIRES_ABOUT_AN_UNCONFIGURED_CLUSTER_AT_THE_DEFAULT,
        ACCEPTS_A_VOTE_WITHOUT_THE_CLUSTER
    }

    /** A situation that a campaign must reach. */
    enum Goal {
        COMMITTED_AT_THE_ADDED_CLUSTER,
        COMMITTED_WHILE_ANOTHER_CLUSTER_WAS_DOWN,
        COMMITTED_THROUGH_A_RELEASED_STARTER,
        COMMITTED_BY_INQUIRY_AT_ANOTHER_CLUSTER,
        UNKNOWN_CLUSTER_REJECTED,
        MISPLACED_BRANCH_ABORTED,
        UNCONFIGURED_BRANCH_LEFT_PREPARED,
        DRAINED_AND_REMOVED
    }

    final EventQueue eventQueue = new EventQueue();
    final SplittableRandom random;
    final Map<String, SimulatedCluster> clusters = new TreeMap<>();
    final List<ClusteredService> services = new ArrayList<>();
    final Set<Goal> reached = EnumSet.noneOf(Goal.class);

    /** What each initiator reported to its caller: true for a commit. Absent if the outcome was unknown. */
    final Map<TransactionId, Boolean> reported = new HashMap<>();

    private final List<TransactionId> begun = new ArrayList<>();
    private final @Nullable ClusterMutant clusterMutant;
    private boolean healed;

    MultiClusterSimulation(long seed, @Nullable ClusterMutant clusterMutant) {
        this.random = new SplittableRandom(seed);
        this.clusterMutant = clusterMutant;
        List.of(DEFAULT, "b", "c").forEach(id -> clusters.put(id, new SimulatedCluster(this, id)));
        for (int i = 0; i < 3; i++) {
            services.add(new ClusteredService(this, i, random.nextInt(8) == 0));
        }
    }

    /** Runs the seed, and throws an {@link AssertionError} if a property is violated. */
    void run() {
        for (int i = 0; i < TRANSACTIONS; i++) {
            int number = i;
            scheduleRandomly(() -> begin(number));
        }
        services.forEach(this::reconfigure);
        SimulatedCluster victim = cluster(List.of(DEFAULT, "b", "c").get(random.nextInt(3)));
        scheduleRandomly(() -> victim.kill(random.nextLong(500, 8_000)));
        while (eventQueue.now() < FAULT_PHASE) {
            eventQueue.runUntil(eventQueue.now() + 500);
            removeIfDrained();
        }
        healed = true;
        services.forEach(ClusteredService::upgrade);
        services.forEach(service -> clusters.keySet().forEach(id -> service.use(id, 0)));
        eventQueue.runUntil(FAULT_PHASE + SETTLE);
        verify();
    }

    private void reconfigure(ClusteredService service) {
        service.use("b", 1);
        eventQueue.after(random.nextLong(6_000), () -> service.use("c", 2));
        eventQueue.after(random.nextLong(8_000, 12_000), () -> service.use("b", 0));
        if (random.nextInt(3) == 0) {
            // An operator's mistake: the cluster is removed without draining it.
            scheduleRandomly(() -> service.remove("c"));
        }
        scheduleRandomly(() -> service.crash(random.nextLong(100, 5_000)));
    }

    private void removeIfDrained() {
        if (eventQueue.now() > 12_000 + TIMEOUT
                && cluster("b").isFinished()
                && services.stream().noneMatch(service -> service.hasPrepared("b"))) {
            services.forEach(service -> service.remove("b"));
            reached.add(Goal.DRAINED_AND_REMOVED);
        }
    }

    private void begin(int number) {
        byte[] bits = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bits);
        bits[0] = (byte) number;
        TransactionId id = TransactionId.of(SimulationContext.START + eventQueue.now(), bits);
        begun.add(id);
        List<ClusteredService> chain = new ArrayList<>(services);
        Collections.shuffle(chain, random);
        chain.getFirst().begin(id, chain.subList(1, chain.size()));
    }

    private void verify() {
        for (TransactionId id : begun) {
            long committed = services.stream()
                    .filter(service -> service.hasCommitted(id))
                    .count();
            assertThat(committed)
                    .as(HALF_DONE + ": services that committed " + id)
                    .isIn(0L, (long) services.size());
            assertThat(reported.getOrDefault(id, committed > 0))
                    .as("outcome that the caller got for " + id)
                    .isEqualTo(committed > 0);
        }
        for (TransactionId id : begun) {
            List<SimulatedCluster> knowing = clusters.values().stream()
                    .filter(cluster -> cluster.knows(id))
                    .toList();
            if (knowing.stream().anyMatch(cluster -> cluster.hasCommitted(id))) {
                assertThat(knowing)
                        .as("clusters with a record of the committed " + id)
                        .hasSize(1);
            }
        }
        clusters.forEach((id, cluster) -> {
            assertThat(services).as("nothing stays prepared for " + id).noneMatch(service -> service.hasPrepared(id));
            assertThat(cluster.isFinished())
                    .as("cluster " + id + " finishes everything")
                    .isTrue();
        });
    }

    private void scheduleRandomly(Runnable event) {
        eventQueue.after(random.nextLong(FAULT_PHASE - TIMEOUT), event);
    }

    /** Delivers a message late, or never. */
    void send(Runnable delivery) {
        if (healed || random.nextInt(25) > 0) {
            eventQueue.after(
                    !healed && random.nextInt(25) == 0 ? random.nextLong(2 * TIMEOUT) : random.nextLong(1, 40),
                    delivery);
        }
    }

    SimulatedCluster cluster(String id) {
        return Objects.requireNonNull(clusters.get(id));
    }

    ClusteredService service(ParticipantName name) {
        return services.stream()
                .filter(service -> service.name.equals(name))
                .findFirst()
                .orElseThrow();
    }

    boolean is(ClusterMutant fault) {
        return clusterMutant == fault;
    }
}
