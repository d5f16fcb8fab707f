package dev.concordat.coordinator.transaction;

import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * One seeded run of the state machine. Clients send commands that reach the log late, twice or never; timestamps jump;
 * deliveries reach participants late and twice; participants in doubt query any replica. Then all faults stop, and
 * every branch must finish.
 */
final class RandomRun {

    private static final int STEPS = 150;
    private static final int DRAIN_ROUNDS = 40;

    private final SplittableRandom random;
    private final ModelParticipants participants = new ModelParticipants();
    private final Oracle oracle = new Oracle(participants);
    private final Replicas replicas;
    private final RandomClients clients;
    private final List<Command> inFlight = new ArrayList<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final Consumer<Object> goals;
    private final int backupAt;
    private final int restoreAt;
    private CoordinatorState backup = CoordinatorState.empty();
    private long wall = TransactionFixtures.START.millis();

    private RandomRun(StateMachineVariant core, long seed, Consumer<Object> goals) {
        this.random = new SplittableRandom(seed);
        this.replicas = new Replicas(core, new StepChecks(participants, oracle), first(seed));
        this.clients = new RandomClients(random, participants);
        this.goals = goals;
        SplittableRandom disaster = new SplittableRandom(~seed);
        this.backupAt = disaster.nextInt(3) == 0 ? disaster.nextInt(STEPS) : STEPS;
        this.restoreAt = backupAt + 1 + disaster.nextInt(40);
    }

    /** Three in four clusters start at the feature level that has summaries. */
    private static CoordinatorState first(long seed) {
        return seed % 4 == 0
                ? CoordinatorState.empty()
                : CoordinatorState.empty().withNodes(ClusterNodes.NONE.raisedTo(ClusterNodes.SUMMARIES_LEVEL));
    }

    /**
     * Runs one seed.
     *
     * @param goals receives each command, reply and effect, to measure coverage
     * @throws AssertionError naming the seed and the property, if one is violated
     */
    static void run(StateMachineVariant core, long seed, Consumer<Object> goals) {
        RandomRun run = new RandomRun(core, seed, goals);
        try {
            for (int i = 0; i < STEPS; i++) {
                run.backUpOrRestore(i);
                run.step();
            }
            run.drain();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "seed " + seed + ": " + failure.getMessage()
                            + "\nreplay with -Dtest=RandomRunTest -Dconcordat.seed=" + seed + "\nthe last entries:"
                            + run.replicas.tail(25),
                    failure);
        }
    }

    /** In one run of three all nodes are lost once, and a new cluster starts from an earlier backup. */
    private void backUpOrRestore(int step) {
        if (step == backupAt) {
            backup = replicas.leader();
        } else if (step == restoreAt) {
            LogTime lostUntil =
                    LogTime.max(new LogTime(wall), replicas.leader().now()).plus(Limits.MAX_AHEAD);
            oracle.restored(backup, lostUntil);
            replicas.restore(backup, lostUntil);
            wall = lostUntil.millis() + 1_000;
        }
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 30) {
            inFlight.add(clients.next(wall));
        } else if (dice < 60) {
            takeFrom(inFlight, this::append);
        } else if (dice < 75) {
            takeFrom(deliveries, this::deliver);
        } else if (dice < 85) {
            inquire();
        } else if (dice < 92) {
            wall += random.nextInt(4) == 0 ? random.nextLong(10_000, 120_000) : random.nextLong(2_000);
        } else if (dice < 96) {
            replicas.follow(random.nextInt(20));
        } else if (dice < 98) {
            replicas.restart(random.nextBoolean());
        } else {
            deliveries.addAll(outstandingIn(replicas.leader()));
        }
    }

    /** Takes a random message and usually removes it. Otherwise it arrives again later. */
    private <T> void takeFrom(List<T> waiting, Consumer<T> receiver) {
        if (!waiting.isEmpty()) {
            int at = random.nextInt(waiting.size());
            T taken = waiting.get(at);
            if (random.nextInt(4) > 0) {
                waiting.remove(at);
            }
            if (random.nextInt(20) > 0) {
                receiver.accept(taken);
            }
        }
    }

    private void append(Command command) {
        append(command, stamp());
    }

    /** Leaders' clocks differ, and occasionally one is far off. */
    private LogTime stamp() {
        return switch (random.nextInt(80)) {
            case 0 -> new LogTime(wall + 200_000);
            case 1 -> LogTime.ZERO;
            case 2 -> new LogTime(wall - 3_600_000);
            default -> new LogTime(wall + random.nextLong(-3_000, 3_000));
        };
    }

    private void append(Command command, LogTime timestamp) {
        Transition step = replicas.append(command, timestamp);
        goals.accept(command);
        goals.accept(step.reply());
        step.effects().forEach(goals);
        for (Effect effect : step.effects()) {
            switch (effect) {
                case Effect.Deliver deliver -> deliveries.add(deliver.delivery());
                case Effect.DeliverNow deliver -> deliveries.add(deliver.delivery());
                case Effect.Completed ignored -> {}
                case Effect.Forgotten ignored -> {}
                case Effect.OriginAdded ignored -> {}
                case Effect.InstanceUp ignored -> {}
                case Effect.ParticipantUnreachable ignored -> {}
                case Effect.ParticipantReachable ignored -> {}
                case Effect.OperatorActed ignored -> {}
            }
        }
        if (command instanceof Command.InquireExpired inquiry
                && step.reply() instanceof Reply.InquiryOutcome inquiryOutcome) {
            onOutcome(inquiry.id(), inquiry.branch(), inquiryOutcome.outcome());
        } else if (command instanceof Command.OfTransaction about) {
            oracle.replied(about, step.reply());
        }
    }

    private void deliver(Delivery delivery) {
        switch (random.nextInt(12)) {
            case 0 ->
                inFlight.add(new Command.ReportFailure(
                        delivery.transaction(), delivery.branch(), "connection refused", new LogTime(wall)));
            case 1 -> inFlight.add(new Command.ReportHazard(delivery.transaction(), delivery.branch(), null));
            default -> inFlight.add(execute(delivery));
        }
    }

    private Command execute(Delivery delivery) {
        participants.execute(delivery);
        oracle.checkAtomicity(delivery.transaction());
        return new Command.Acknowledge(delivery.transaction(), delivery.branch());
    }

    private void inquire() {
        for (Map.Entry<TransactionId, Map<BranchId, ModelParticipants.ActualState>> of :
                List.copyOf(participants.all().entrySet())) {
            for (BranchId branch : List.copyOf(of.getValue().keySet())) {
                if (participants.stateOf(of.getKey(), branch) == ModelParticipants.ActualState.PREPARED
                        && random.nextInt(3) == 0) {
                    inquire(of.getKey(), branch);
                }
            }
        }
    }

    private void inquire(TransactionId id, BranchId branch) {
        switch (random.nextInt(8)) {
            case 0 -> inFlight.add(new Command.InquireExpired(id, branch));
            case 1, 2 -> onOutcome(id, branch, replicas.leader().outcomeOf(id, branch, null));
            case 3 -> onOutcome(id, branch, replicas.follower().outcomeOf(id, branch, null));
            default -> {}
        }
    }

    private void onOutcome(TransactionId id, BranchId branch, Outcome outcome) {
        oracle.onInquiryResponse(id, branch, outcome);
        participants.applyOutcome(id, branch, outcome);
        oracle.checkAtomicity(id);
    }

    /** Runs without faults until every transaction is decided, every branch has finished, and the replicas agree. */
    private void drain() {
        for (int i = 0; i < DRAIN_ROUNDS && !isQuiet(); i++) {
            wall += 60_000;
            LogTime now = LogTime.max(new LogTime(wall), replicas.leader().now());
            wall = now.millis();
            append(new Command.AdvanceTime(), now);
            replicas.leader().expiredAt(now, 100).forEach(id -> append(new Command.AbortIfExpired(id), now));
            for (TransactionId id : List.copyOf(replicas.leader().table().unfinished())) {
                append(new Command.Retry(id, null), now);
            }
            for (Delivery delivery : outstandingIn(replicas.leader())) {
                append(execute(delivery), now);
            }
            inDoubt().forEach(inquiry -> append(inquiry, now));
        }
        Oracle.require(isQuiet(), "L2: something never ends: " + inDoubt());
        replicas.follow(Integer.MAX_VALUE);
    }

    private boolean isQuiet() {
        return replicas.leader().table().unfinished().isEmpty() && inDoubt().isEmpty();
    }

    private List<Command> inDoubt() {
        List<Command> inDoubt = new ArrayList<>();
        participants
                .all()
                .forEach((id, branches) -> branches.forEach((branch, actualState) -> {
                    // A branch whose decision was lost in a restore is finished manually, once its outcome has been
                    // determined.
                    if (actualState == ModelParticipants.ActualState.PREPARED
                            && !replicas.leader().isLost(id)) {
                        inDoubt.add(new Command.InquireExpired(id, branch));
                    }
                }));
        return inDoubt;
    }
}
