package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchState;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Policy;
import dev.concordat.coordinator.transaction.PropertyViolation;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Resolution;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The run of one seed: a storm in which transactions run under faults, then healing and a bounded drain, then
 * forgetting.
 */
final class Simulation {

    private static final long FAULT_PHASE = 12_000;

    /** How long to wait for true time to catch up with log time. */
    private static final long TIMEOUT = 45_000;

    private static final long TWO_HOURS = 7_200_000;

    /** Beyond the retention everything must be forgotten within this (L6). */
    private static final long FORGET = 60_000;

    /** All transactions begin within this. */
    private static final long BUSY = FAULT_PHASE * 3 / 4;

    /** Transactions whose commits should coincide begin within this. */
    private static final long BURST = 40;

    /** Network calls per transaction without faults; the mean of many fault-free seeds. */
    private static final int STEADY_CALLS = 10;

    /** The same with held branches, which need more business calls and a voting round. */
    private static final int STEADY_CALLS_HOLDING = 14;

    /** After forgetting, the nodes must be idle at some moment within this (L6). */
    private static final long EMPTY = 2_000;

    private static final Duration LIFETIME = Duration.ofSeconds(75);

    private final SimulationContext context;
    private final SimulatedClient operators;
    private final Duration retention;
    private final boolean straying;
    private int transactions;

    /** Requests are misrouted in one of this many seeds, which leaves the others unchanged. */
    private static final int STRAYING = 64;

    /** Branches are held in one of this many seeds, which leaves the others unchanged. */
    private static final int HOLDING = 8;

    /** Fences are purged in two of this many seeds, which leaves the others unchanged. */
    private static final int PURGING = 64;

    /** Time to roll back the duplicate that follows the last purge. */
    private static final long AFTER_PURGING = 25_000;

    private static final int LEVEL = FeatureLevels.FLOOR;

    private Simulation(long seed, @Nullable Mutation mutation, Coverage coverage, boolean verbose) {
        this.context = new SimulationContext(seed, mutation, coverage, verbose);
        context.older = context.groups && context.oneIn(4) ? context.random.nextInt(Network.NODES) : -1;
        this.operators = new SimulatedClient(context, Network.CALLERS);
        this.retention = LIFETIME.plusSeconds(context.between(0, 20));
        this.straying = Math.floorMod(seed, STRAYING) == 59;
        context.holds = context.sharesVotes || Math.floorMod(seed, HOLDING) == 5;
        context.purgesUntil = Math.floorMod(seed, PURGING) >= PURGING - 2 ? Long.MAX_VALUE : 0;
    }

    /** The result of a run: a fingerprint of all events, and the numbers of events and entries. */
    record Run(long hash, int events, long entries) {}

    /**
     * Runs one seed.
     *
     * @throws AssertionError for any failure, naming the property, the seed, and how to replay it
     */
    static Run run(long seed, Coverage coverage) {
        try {
            return new Simulation(seed, null, coverage, false).execute();
        } catch (Throwable violation) {
            throw explained(seed, violation);
        }
    }

    /**
     * Runs one seed with a mutation.
     *
     * @throws PropertyViolation if the mutation is detected; any other exception does not count as detection
     */
    static Run run(long seed, Mutation mutation, Coverage coverage) {
        return new Simulation(seed, mutation, coverage, false).execute();
    }

    /** Replays the seed with tracing, and returns an error with the trace of the affected transaction. */
    private static AssertionError explained(long seed, Throwable violation) {
        String trace = "";
        Simulation repeated = new Simulation(seed, null, new Coverage(), true);
        try {
            repeated.execute();
        } catch (Throwable same) {
            trace = repeated.context.trace.about(repeated.context.checks.suspect());
        }
        String description = violation instanceof PropertyViolation ? violation.getMessage() : violation.toString();
        return new AssertionError(
                description + "\nseed " + seed
                        + ": replay with mvn -pl coordinator -am test -Dtest=SimulationTest"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Dsimulation.seed=" + seed + trace,
                violation);
    }

    private Run execute() {
        build();
        plan();
        context.eventQueue.runUntil(FAULT_PHASE);
        heal();
        drain();
        context.checks.checkSettled();
        forget();
        context.trace.mark(context.random.nextLong());
        return new Run(context.trace.hash(), context.eventQueue.done(), context.raft.size());
    }

    private void build() {
        for (int i = 0; i < Network.NODES; i++) {
            context.nodes[i] = new SimulatedNode(context, i);
        }
        for (int i = 0; i < Network.SERVICES; i++) {
            int instances = context.oneIn(3) ? 2 : 1;
            context.services[i] = new SimulatedService(context, i, context.holds && context.oneIn(2) ? 2 : instances);
        }
        if (straying) {
            context.stray = new SimulatedService(context, SimulatedService.STRAY, 1);
        }
        context.raft.start();
        for (SimulatedNode node : context.nodes) {
            node.start();
        }
        Command policy = new Command.AdoptPolicy(new Policy(LIFETIME, retention));
        adopt(policy);
        if (context.holds || context.first.nodes().level() < LEVEL) {
            raise(0);
        }
        for (SimulatedService service : context.allServices()) {
            service.instances.forEach(SimulatedService.Instance::start);
        }
    }

    private void raise(int node) {
        Command next = node < Network.NODES
                ? new Command.AnnounceNode(new ClusterNode("n" + node, "http://n" + node, LEVEL, "test"))
                : new Command.RaiseLevel(LEVEL, List.of("n0", "n1", "n2"));
        send(next, 5_000, result -> {
            if (!result.hasResponse()) {
                raise(node);
            } else if (node < Network.NODES) {
                raise(node + 1);
            }
        });
    }

    private void adopt(Command policy) {
        send(policy, 5_000, result -> {
            if (!result.hasResponse()) {
                adopt(policy);
            }
        });
    }

    private void send(Command command, long budget, Consumer<RetryingRequest.Result<Reply>> callback) {
        new RetryingRequest<>(
                        context, operators, () -> true, (node, reply) -> node.apply(command, reply), budget, callback)
                .start();
    }

    private void plan() {
        transactions = (int) context.between(3, 8) + (context.groups ? 2 : 0);
        SimulatedClient shared =
                context.oneIn(3) || context.groups ? new SimulatedClient(context, Network.CALLERS) : null;
        long burst = context.groups ? context.between(100, BUSY) : 0;
        for (int i = 0; i < transactions; i++) {
            long at = context.groups ? burst + context.between(0, BURST) : context.between(100, BUSY);
            SimulatedInitiator caller = new SimulatedInitiator(
                    context,
                    shared == null ? new SimulatedClient(context, Network.CALLERS) : shared,
                    id(i, at),
                    kind());
            context.eventQueue.after(at, caller::start);
            if (context.oneIn(3)) {
                context.eventQueue.after(
                        at + context.between(1, context.oneIn(2) ? 400 : 4_000), caller::enlistFromElsewhere);
            }
            if (context.oneIn(8)) {
                context.eventQueue.after(at + context.between(1, 3_000), caller::abortFromElsewhere);
            }
            if (context.oneIn(2)) {
                context.eventQueue.after(at + context.between(1, 6_000), caller::queryFromOtherClient);
            }
        }
        for (int i = 0; context.locks && i < 2; i++) {
            TimedLockUser user = new TimedLockUser(context, "user" + i + "-");
            context.eventQueue.after(context.between(100, BUSY / 2), () -> user.acquire(3));
        }
        int faults = (int) context.between(0, 7);
        for (int i = 0; i < faults; i++) {
            context.eventQueue.after(context.between(200, FAULT_PHASE - 500), this::injectFault);
        }
        for (int i = 0; i < 2; i++) {
            context.eventQueue.after(context.between(500, FAULT_PHASE), () -> any().takeSnapshot());
        }
        context.eventQueue.after(context.between(2_000, FAULT_PHASE), this::operate);
        if (context.holds && context.faults.processes && context.oneIn(2)) {
            context.eventQueue.after(context.between(200, FAULT_PHASE), this::vanish);
        }
    }

    /** Removes one of two instances permanently. */
    private void vanish() {
        for (SimulatedService service : context.services) {
            if (service.instances.size() > 1) {
                service.anyInstance().vanish();
                return;
            }
        }
    }

    private TransactionId id(int number, long at) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        random[8] = (byte) context.random.nextInt(256);
        random[9] = (byte) number;
        return TransactionId.of(SimulationContext.START + at, random);
    }

    private SimulatedInitiator.Kind kind() {
        if (context.locks && !context.oneIn(4)) {
            return SimulatedInitiator.Kind.BEGUN;
        }
        if (context.holds && (context.sharesVotes ? !context.oneIn(5) : context.oneIn(2))) {
            return context.oneIn(3) ? SimulatedInitiator.Kind.HELD_BEGUN : SimulatedInitiator.Kind.HELD;
        }
        if (context.groups && !context.oneIn(4)) {
            return SimulatedInitiator.Kind.TRANSFER;
        }
        return switch (context.random.nextInt(16)) {
            case 0, 1, 2, 3, 4, 5 -> SimulatedInitiator.Kind.TRANSFER;
            case 6, 7 -> SimulatedInitiator.Kind.NESTED;
            case 8 -> SimulatedInitiator.Kind.ABANDONED;
            case 9, 10 -> SimulatedInitiator.Kind.BEGUN;
            case 11 -> SimulatedInitiator.Kind.BEGUN_SILENT;
            case 12 -> SimulatedInitiator.Kind.SILENT;
            case 13, 14 -> SimulatedInitiator.Kind.AUDIT;
            default -> SimulatedInitiator.Kind.READ_ONLY;
        };
    }

    private SimulatedNode any() {
        return context.nodes[context.random.nextInt(Network.NODES)];
    }

    /** Injects one fault that affects more than a single message or statement. */
    private void injectFault() {
        switch (context.random.nextInt(10)) {
            case 0, 1, 2 -> partition();
            case 3 -> {
                if (context.faults.leaders) {
                    context.raft.changeLeader();
                }
            }
            case 4 -> {
                if (context.faults.processes) {
                    any().crash(context.between(100, 5_000));
                }
            }
            case 5 -> {
                if (context.faults.processes) {
                    context.services[context.random.nextInt(Network.SERVICES)]
                            .anyInstance()
                            .crash(context.between(100, 4_000));
                }
            }
            case 6 -> injectDatabaseFault();
            case 7 -> jumpClock();
            case 8 -> {
                if (context.faults.processes && context.oneIn(2)) {
                    context.cover(CoverageGoal.ALL_NODES_CRASHED);
                    for (SimulatedNode node : context.nodes) {
                        node.crash(context.between(100, 9_000));
                    }
                }
            }
            default -> any().setSlowness(context.between(0, 600));
        }
    }

    private void injectDatabaseFault() {
        PostgresModel database = context.services[context.random.nextInt(Network.SERVICES)].database;
        if (context.faults.failover) {
            database.failOver();
        } else if (context.faults.processes) {
            database.crash(context.between(100, 3_000));
        }
    }

    private void jumpClock() {
        if (!context.faults.clocks) {
            return;
        }
        context.cover(CoverageGoal.CLOCK_JUMPED);
        long offset = context.oneIn(3) ? context.between(-3_600_000, 3_600_000) : context.between(-9_000, 9_000);
        context.log(null, () -> "a clock jumps by " + offset);
        if (context.random.nextBoolean()) {
            any().setClock(offset);
        } else {
            context.services[context.random.nextInt(Network.SERVICES)].database.setClock(offset);
        }
    }

    private void partition() {
        if (!context.faults.partitions) {
            return;
        }
        context.cover(CoverageGoal.PARTITION);
        int one = context.random.nextInt(Network.LOCATIONS);
        int other = context.random.nextInt(Network.LOCATIONS);
        boolean bothWays = context.random.nextBoolean();
        boolean alone = context.random.nextBoolean();
        context.log(null, () -> "cut " + one + (alone ? " off" : " from " + other));
        for (int place = 0; place < Network.LOCATIONS; place++) {
            if (place != one && (alone || place == other)) {
                context.network.cut(one, place);
                if (bothWays) {
                    context.network.cut(place, one);
                }
            }
        }
        context.eventQueue.after(
                context.oneIn(3) ? context.between(3_000, 11_000) : context.between(200, 5_000), context.network::heal);
    }

    private void heal() {
        context.log(null, () -> "everything heals");
        context.faults.heal();
        context.network.heal();
        for (SimulatedNode node : context.nodes) {
            node.restart();
            node.setSlowness(0);
            node.setClock(0);
        }
        for (SimulatedService service : context.allServices()) {
            service.database.restart();
            service.instances.forEach(SimulatedService.Instance::restart);
        }
    }

    private void drain() {
        long healed = context.eventQueue.now();
        LivenessChecks livenessChecks = new LivenessChecks(context);
        boolean forced = false;
        while (context.eventQueue.now() < healed + 9_000 || context.checks.pendingWork() != null) {
            context.eventQueue.runUntil(context.eventQueue.now() + LivenessChecks.TICK);
            if (context.eventQueue.now() % 1_000 == 0) {
                operate();
            }
            livenessChecks.check(isLogTimeAhead() && !forced);
            if (!forced && isLogTimeAhead() && context.eventQueue.now() > healed + TIMEOUT) {
                // Log time is too far ahead to wait for, so move the clocks forward now.
                forced = true;
                for (SimulatedNode node : context.nodes) {
                    node.setClock(TWO_HOURS);
                }
            }
        }
        checkNoRetryStorm();
        context.checks.startDraining();
    }

    /**
     * Checks that draining the backlog causes no retry storm: at most twice the calls that the same transactions need
     * without faults. Three times is allowed at first, while clients that lost a response in the storm retry until
     * their timeout.
     */
    private void checkNoRetryStorm() {
        for (long from = FAULT_PHASE; from < context.eventQueue.now(); from += BUSY) {
            int calls = context.checks.callRate().between(from, from + BUSY);
            int times = from == FAULT_PHASE ? 3 : 2;
            SafetyChecks.require(
                    calls <= times * (context.holds ? STEADY_CALLS_HOLDING : STEADY_CALLS) * transactions,
                    () -> "L11: " + calls + " calls of " + transactions + " transactions after healing");
        }
    }

    /**
     * Checks that finished transactions leave no deliveries, proposals or waiting callers. Time entries are still
     * written occasionally.
     */
    private void checkDrained() {
        long end = context.eventQueue.now() + EMPTY;
        while (!Stream.of(context.nodes).allMatch(SimulatedNode::isIdle)) {
            SafetyChecks.require(context.eventQueue.now() < end, () -> "L6: something waits for ever at a node");
            context.eventQueue.runUntil(context.eventQueue.now() + 50);
        }
    }

    /**
     * Returns whether a leader's fast clock moved log time ahead. Log time then waits for the other clocks, which
     * affects only liveness (R4).
     */
    private boolean isLogTimeAhead() {
        return lead() > 1_000;
    }

    /** Returns how far log time is ahead of true time. */
    private long lead() {
        return context.raft.frontier().now().millis() - SimulationContext.START - context.eventQueue.now();
    }

    /**
     * Acts as an operator on stuck transactions: retries them, and then resolves them by their actual outcome (S20).
     */
    private void operate() {
        List<Command> orders = new ArrayList<>();
        for (TransactionId id : context.raft.frontier().table().unfinished()) {
            GlobalTransaction known = context.raft.frontier().table().find(id);
            if (known == null) {
                continue;
            }
            for (Branch branch : known.branches().all()) {
                if (branch.state() == BranchState.HAZARD) {
                    if (context.oneIn(3)) {
                        context.cover(CoverageGoal.RETRIED_BY_OPERATOR);
                        orders.add(new Command.Retry(id, null));
                    } else {
                        orders.add(new Command.Resolve(id, branch.id(), found(id, branch)));
                    }
                }
            }
        }
        orders.forEach(order -> send(order, 3_000, result -> {}));
    }

    private Resolution found(TransactionId id, Branch branch) {
        int service = branch.participant().value().charAt("bank-".length()) - '0';
        boolean committed = context.services[service].database.fence(new BranchKey(id, branch.id())) == FenceKind.WORK;
        return new Resolution(
                committed ? Resolution.VerifiedOutcome.COMMITTED : Resolution.VerifiedOutcome.ABORTED,
                "looked at the database",
                "operator");
    }

    /** Lets time pass. Callers that received no outcome may still retry. */
    private void forget() {
        long end = context.eventQueue.now() + retention.toMillis() + FORGET;
        context.purgesUntil = Math.min(context.purgesUntil, end - AFTER_PURGING);
        boolean inTime = lead() < FORGET / 2;
        while (context.eventQueue.now() < end) {
            context.eventQueue.runUntil(Math.min(end, context.eventQueue.now() + 1_000));
            operate();
        }
        checkReplicasConverged();
        if (inTime) {
            context.checks.forgotten();
            String left = context.checks.pendingWork();
            SafetyChecks.require(left == null, () -> String.valueOf(left));
            checkDrained();
        }
        checkReplicasConverged();
        context.checks.checkSettled();
    }

    /** Waits for all nodes to catch up, because a late caller may just have caused an entry. */
    private void checkReplicasConverged() {
        long end = context.eventQueue.now() + LivenessChecks.CAUGHT_UP;
        while (!Stream.of(context.nodes).allMatch(node -> node.log().size() == context.raft.size())) {
            SafetyChecks.require(context.eventQueue.now() < end, () -> "L10: somebody never catches up");
            context.eventQueue.runUntil(context.eventQueue.now() + 50);
        }
    }
}
