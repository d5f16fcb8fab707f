package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Core;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Everything that the parts of one simulation have in common. */
final class World {

    /** What every right clock shows when the simulation begins. */
    static final long START = 1_750_000_000_000L;

    /** The newest one. */
    static final int LEVEL = 3;

    /** In one of so many seeds commits go in groups, so that the others stay as they are. */
    private static final int GROUPING = 8;

    final Agenda agenda = new Agenda();
    final SplittableRandom random;
    final Faults faults;
    final Coverage coverage;
    final Trace trace;
    final Checks checks;
    final Network network;
    final Core core;
    final Raft raft;

    /** How orders travel in negative seeds; null in the others, which use callbacks. */
    final @Nullable Polling polling;

    /** What a new cluster begins with: three of four at the newest level. */
    final CoordinatorState first;

    final Node[] nodes = new Node[Network.NODES];
    final Service[] services = new Service[Network.SERVICES];
    /** Where this seed has requests go astray, the service that gets them. */
    @Nullable
    Service stray;

    /** Whether there are transactions whose branches stay open, in this seed. */
    boolean holds;

    /** Fences are purged until this time; 0 in a seed without purging. */
    long purgesUntil;

    /** Whether callers are in one process whose commits go in groups, in this seed. */
    final boolean groups;

    /** In each database: few are contended, and more let commits meet. */
    final int accounts;

    /** The node of a build that does not know groups; none if negative. */
    int older = -1;

    private final @Nullable Mutation mutation;

    World(long seed, @Nullable Mutation mutation, Coverage coverage, boolean inWords) {
        this.random = new SplittableRandom(seed);
        this.mutation = mutation;
        this.coverage = coverage;
        this.groups = Math.floorMod(seed, GROUPING) == 6;
        this.accounts = groups ? Database.MOST_ACCOUNTS : 2;
        this.faults = new Faults(random);
        this.trace = new Trace(agenda, inWords);
        this.checks = new Checks(this);
        this.network = new Network(this);
        this.first = Math.floorMod(seed, 4) == 1 ? CoordinatorState.empty() : atNewestLevel();
        this.core = Mutation.coreOf(mutation);
        this.raft = new Raft(this);
        this.polling = seed < 0 ? new Polling(this) : null;
    }

    private static CoordinatorState atNewestLevel() {
        CoordinatorState empty = CoordinatorState.empty();
        return CoordinatorState.restore(
                empty.policy(),
                empty.now(),
                empty.horizon(),
                empty.table().lostUntil(),
                ClusterNodes.of(LEVEL, List.of()),
                List.of(),
                List.of(),
                List.of(),
                Map.of());
    }

    List<Service> allServices() {
        List<Service> all = new ArrayList<>(List.of(services));
        if (stray != null) {
            all.add(stray);
        }
        return all;
    }

    /** Whether this is what is broken on purpose. */
    boolean is(Mutation broken) {
        return mutation == broken;
    }

    void saw(CoverageGoal sight) {
        coverage.saw(sight);
    }

    void tell(@Nullable TransactionId id, Supplier<String> text) {
        trace.tell(id, text);
    }

    long between(long least, long beyond) {
        return random.nextLong(least, beyond);
    }

    boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }
}
