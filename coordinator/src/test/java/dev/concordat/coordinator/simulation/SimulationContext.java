package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.log.InitialStates;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.StateMachineVariant;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that all parts of one simulation share. */
final class SimulationContext {

    /** The time on every correct clock when the simulation begins. */
    static final long START = 1_750_000_000_000L;

    /** Commits are grouped in one of this many seeds, which leaves the others unchanged. */
    private static final int GROUPING = 8;

    /** Votes are requested without a read, and for whole groups, in one of this many seeds. */
    private static final int SHARING = 16;

    final EventQueue eventQueue = new EventQueue();
    final SplittableRandom random;
    final Faults faults;
    final Coverage coverage;
    final Trace trace;
    final SafetyChecks checks;
    final Network network;
    final StateMachineVariant core;
    final RaftModel raft;

    /** The transport for orders in negative seeds; null in the others, which use callbacks. */
    final @Nullable Polling polling;

    /** The initial state of the cluster, at the floor in three of four seeds. */
    final CoordinatorState first;

    final SimulatedNode[] nodes = new SimulatedNode[Network.NODES];
    final SimulatedService[] services = new SimulatedService[Network.SERVICES];
    /** The service that receives misrouted requests, if this seed has any. */
    @Nullable
    SimulatedService stray;

    /** Whether this seed has transactions with held branches. */
    boolean holds;

    /** Fences are purged until this time; 0 in a seed without purging. */
    long purgesUntil;

    /** Whether, in this seed, the callers share one process that groups its commits. */
    final boolean groups;

    /** Whether groups contain commits without votes, and leaders start a round without a read. Otherwise they act like 0.5. */
    final boolean sharesVotes;

    /** Whether this seed has locks, as three in 64 do. */
    final boolean locks;

    /** Accounts per database: few cause contention, and more let commits coincide. */
    final int accounts;

    /** The node whose older version does not support grouped commits; negative for none. */
    int older = -1;

    private final @Nullable Mutation mutation;

    SimulationContext(long seed, @Nullable Mutation mutation, Coverage coverage, boolean verbose) {
        this.random = new SplittableRandom(seed);
        this.mutation = mutation;
        this.coverage = coverage;
        this.sharesVotes = Math.floorMod(seed, SHARING) == 2;
        this.groups = sharesVotes || Math.floorMod(seed, GROUPING) == 6;
        this.accounts = groups ? PostgresModel.MAX_ACCOUNTS : 2;
        this.faults = new Faults(random);
        this.trace = new Trace(eventQueue, verbose);
        this.checks = new SafetyChecks(this);
        this.network = new Network(this);
        this.locks = Math.floorMod(seed, 4) == 0 && Math.floorMod(seed, 64) > 48;
        this.first = Math.floorMod(seed, 4) == 1 ? CoordinatorState.empty() : InitialStates.atFloor();
        this.core = Mutation.coreOf(mutation);
        this.raft = new RaftModel(this);
        this.polling = seed < 0 ? new Polling(this) : null;
    }

    List<SimulatedService> allServices() {
        List<SimulatedService> all = new ArrayList<>(List.of(services));
        if (stray != null) {
            all.add(stray);
        }
        return all;
    }

    /** Returns whether this is the active mutation. */
    boolean is(Mutation broken) {
        return mutation == broken;
    }

    void cover(CoverageGoal goal) {
        coverage.cover(goal);
    }

    void log(@Nullable TransactionId id, Supplier<String> text) {
        trace.log(id, text);
    }

    long between(long min, long beyond) {
        return random.nextLong(min, beyond);
    }

    boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }
}
