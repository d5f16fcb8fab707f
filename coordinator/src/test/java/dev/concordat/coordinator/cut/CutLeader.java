package dev.concordat.coordinator.cut;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.CommitGate;
import dev.concordat.coordinator.runtime.CutOrders;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One term of a simulated cluster, with the production scheduler, gate and state machine. A deposed leader runs on unaware. */
final class CutLeader implements CutEnvironment {

    /** The cluster's commit decisions in log order, shared by all terms. */
    final Set<TransactionId> decided;

    private final CutRun run;
    private final String cluster;
    private final long term;
    private final CommitGate gate;
    private final CutScheduler scheduler;
    private final List<Command> log = new ArrayList<>();
    private final Set<Command> executed = new HashSet<>();
    private CoordinatorState state = CoordinatorState.empty();
    private int committed = -1;
    private int applied = -1;
    private boolean deposed;
    private boolean confirming;

    CutLeader(CutRun run, String cluster, long term, List<Command> inherited, Set<TransactionId> decided) {
        this.run = run;
        this.cluster = cluster;
        this.term = term;
        this.decided = decided;
        this.gate = new CommitGate(run::now);
        this.scheduler = new CutScheduler(gate, this);
        log.addAll(inherited);
        commitUpTo(log.size() - 1);
        applyUpTo(committed);
        run.after(1, this::step);
    }

    /** Returns the next leader, which has every committed entry and some of the others. */
    CutLeader depose() {
        deposed = true;
        return new CutLeader(
                run, cluster, term + 1, log.subList(0, run.random.nextInt(committed, log.size()) + 1), decided);
    }

    /** Some commands bypass the gate, on which safety must not depend. */
    void propose(Command command) {
        if (command instanceof Command.DecideCommit commit) {
            commit.branches().stream()
                    .map(branch -> branch.participant().value())
                    .filter(name -> name.startsWith(CutRun.UNREGISTERED))
                    .forEach(name -> run.database(name).ofOtherParticipants.add(commit.id()));
        }
        var unused = run.oneIn(4) ? append(command) : gate.pass(() -> List.of(command), () -> append(command));
    }

    void call(CutCall call, Consumer<CutCall.Response> respond) {
        run.transmit(() -> scheduler.submit(call, response -> run.transmit(() -> respond.accept(response)), run.now()));
    }

    private CompletableFuture<Boolean> append(Command command) {
        int index = log.size();
        log.add(command);
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        // An append can also end by its timeout, before it is applied.
        run.later(() -> ended.complete(true));
        run.later(() -> {
            if (!deposed) {
                commitUpTo(index);
                run.later(() -> applyUpTo(index));
            }
        });
        return ended;
    }

    private void commitUpTo(int index) {
        while (committed < index) {
            if (log.get(++committed) instanceof Command.DecideCommit commit && decided.add(commit.id())) {
                // The initiator can learn the decision from a follower, and commits its own branch.
                run.later(() -> run.database("a").visible.add(commit.id()));
            }
        }
    }

    private void applyUpTo(int index) {
        while (applied < index) {
            Transition transition = Protocol.apply(state, log.get(++applied), CutFixtures.START);
            state = transition.state();
            if (!run.has(CutMutant.SKIPS_THE_LOG_CHECK)) {
                scheduler.onApplied(applied, transition.effects());
            }
            for (Effect effect : transition.effects()) {
                if (effect instanceof Effect.Deliver order) {
                    run.later(() -> deliver(order.delivery()));
                }
            }
        }
    }

    private void deliver(Delivery delivery) {
        run.database(delivery.participant().value()).visible.add(delivery.transaction());
        Command done = new Command.Acknowledge(delivery.transaction(), delivery.branch());
        run.later(() -> {
            executed.add(done);
            propose(done);
        });
    }

    private void step() {
        confirming &= scheduler.isRunning();
        long last = run.has(CutMutant.CHECKS_ONLY_APPLIED_ENTRIES) ? applied : log.size() - 1;
        long appliedIndex = run.has(CutMutant.SKIPS_ENTRIES_IN_FLIGHT) && !confirming ? last : applied;
        long wait = scheduler.step(new Observation(
                run.now(),
                gate.isQuiet(),
                term,
                last,
                appliedIndex,
                state,
                done -> run.has(CutMutant.SKIPS_THE_DRAIN) || executed.contains(done)));
        run.after(Math.min(wait, 5), this::step);
    }

    @Override
    public String cluster() {
        return cluster;
    }

    @Override
    public String newId() {
        return run.newId();
    }

    @Override
    public CoordinatorState applied() {
        return state;
    }

    @Override
    public CutOrders.Consent consentOf(String address) {
        return CutOrders.Consent.GIVEN;
    }

    @Override
    public void send(String address, String action, CutOrder order) {
        ExportingDatabase database = run.database(address.substring(address.indexOf('/') + 1));
        List<String> clusters = run.has(CutMutant.GATES_ONE_CLUSTER) ? List.of() : CutRun.CLUSTERS;
        if (action.equals(CutOrder.SNAPSHOT)) {
            run.transmit(() -> {
                boolean refused = !run.has(CutMutant.IGNORES_OTHER_PARTICIPANTS) && run.hasUndeliveredCommit(database);
                run.later(() -> call(
                        new CutCall.Report(new CutResult(
                                order.id(),
                                database.name,
                                refused ? List.of() : List.of(database.export()),
                                clusters,
                                refused ? "a commit is undelivered" : null)),
                        receipt -> {}));
            });
        }
    }

    @Override
    public void releaseDelayedDeliveries() {}

    @Override
    public void read(Runnable onSuccess) {
        confirming = true;
        run.later(() -> {
            if (!deposed || run.has(CutMutant.SKIPS_THE_LEADERSHIP_CHECK)) {
                onSuccess.run();
            }
        });
    }

    @Override
    public void recordPause(long millis) {
        assertThat(millis).isLessThanOrEqualTo(CutPlan.MAX_PAUSE_MILLIS);
    }
}
