package dev.concordat.coordinator.simulation;

import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.deadline.SteppedDeadlines;
import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.DispatchSettings;
import dev.concordat.coordinator.dispatch.SteppedCircuits;
import dev.concordat.coordinator.dispatch.SteppedDispatcher;
import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.SnapshotCodec;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Policy;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.StateMachineVariant;
import dev.concordat.coordinator.transaction.Transition;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates sagas while initiators, the leader and services are killed, and messages are lost, late or duplicated. It
 * runs the production state machine, snapshots, dispatcher and deadline watch behind an ideal log; {@link Simulation}
 * covers the log.
 */
final class SagaSimulation {

    static final int SAGAS = 4;
    static final List<String> SERVICES = List.of("flights", "hotels", "cars");
    static final Duration MAX_LIFETIME = Duration.ofSeconds(8);

    private static final long FAULT_PHASE = 30_000;
    private static final long END = 150_000;
    private static final long TICK = 1_000;

    /** A situation that the seeds together must reach. */
    enum Goal {
        INITIATOR_KILLED,
        LEADER_KILLED_DURING_COMPENSATION,
        SERVICE_DOWN,
        LATE_TRY_REFUSED,
        CANCELLED_BY_INQUIRY,
        CANCELLED_IN_A_COMMIT,
        CANCELLED_AFTER_THE_RETENTION,
        COMMITTED_AFTER_MAX_LIFETIME,
        RESUMED,
        RESUMED_BY_MARKER,
        RESUME_ABANDONED,
        TURN_CANCELLED,
        LEADER_KILLED_DURING_A_TURNS_CANCELS,
        LATE_REQUEST_OF_A_CANCELLED_TURN,
        COMMITTED_AFTER_A_CANCELLED_TURN,
        LONG_SAGA_COMMITTED_A_PREPARED_BRANCH,
        RETRIED,
        RESOLVED
    }

    final EventQueue events = new EventQueue();
    final SplittableRandom random;
    final Set<Goal> reached = EnumSet.noneOf(Goal.class);

    private final StateMachineVariant core;
    private final Map<TransactionId, SimulatedSaga> sagas = new TreeMap<>();
    private final Map<String, Long> downUntil = new HashMap<>();
    private final SteppedDeadlines deadlines;
    private final List<AppliedListener> listeners;
    private CoordinatorState state = CoordinatorState.empty();
    private boolean hasLeader;

    SagaSimulation(long seed, StateMachineVariant core) {
        this.random = new SplittableRandom(seed);
        this.core = core;
        InstantSource clock = () -> Instant.ofEpochMilli(SimulationContext.START + events.now());
        deadlines = new SteppedDeadlines(this::propose, clock, events::nanos, MAX_LIFETIME);
        SteppedDispatcher dispatcher = new SteppedDispatcher(
                DispatchSettings.DEFAULT,
                new SteppedCircuits(DispatchSettings.DEFAULT.circuit(), () -> Instant.ofEpochMilli(events.now())),
                random,
                this::propose,
                (url, deliveries, then) -> post(deliveries, then),
                events,
                () -> fault(50),
                new DispatchMutations(mutation -> false));
        listeners = List.of(deadlines.listener(), dispatcher);
    }

    /** Runs the seed, and throws an {@link AssertionError} if a property is violated. */
    void run() {
        apply(new Command.AnnounceNode(new ClusterNode("n1", "http://n1", FeatureLevels.supported(), "test")));
        apply(new Command.RaiseLevel(FeatureLevels.supported(), List.of("n1")));
        apply(new Command.AdoptPolicy(new Policy(MAX_LIFETIME, MAX_LIFETIME)));
        electLeader();
        for (int i = 0; i < SAGAS; i++) {
            events.after(random.nextLong(5_000), this::begin);
        }
        while (events.now() < FAULT_PHASE
                || (events.now() < END && !state.table().byId().isEmpty())) {
            events.runUntil(events.now() + TICK);
            deadlines.check();
            sagas.values().forEach(saga -> saga.tick(state));
            if (fault(10)) {
                downUntil.put(SERVICES.get(random.nextInt(SERVICES.size())), events.now() + random.nextLong(12_000));
            }
        }
        events.runUntil(END);
        assertThat(state.table().unfinished()).as("L2: unfinished sagas").isEmpty();
        assertThat(state.table().activeSagas()).as("L1: undecided sagas").isZero();
        sagas.values().forEach(SimulatedSaga::verify);
    }

    private void begin() {
        byte[] bits = new byte[TransactionId.RANDOM_BYTES];
        random.nextBytes(bits);
        TransactionId id = TransactionId.of(SimulationContext.START + events.now(), bits);
        SimulatedSaga saga = new SimulatedSaga(this, id);
        sagas.put(id, saga);
        saga.start();
    }

    /** Returns true with a chance of one in the given number, until the faults end. */
    boolean fault(int chances) {
        return events.now() < FAULT_PHASE && random.nextInt(chances) == 0;
    }

    /** Delivers a message once, twice, late or never. */
    void send(Runnable message) {
        if (!fault(20)) {
            events.after(random.nextLong(1, fault(20) ? 6_000 : 30), message);
        }
        if (fault(20)) {
            events.after(random.nextLong(1, 6_000), message);
        }
    }

    @Nullable
    GlobalTransaction find(TransactionId id) {
        return state.table().find(id);
    }

    boolean isUp(ParticipantName service) {
        return events.now() >= downUntil.getOrDefault(service.value(), 0L);
    }

    /** Proposes a command, which may still be applied after the future has failed. */
    CompletableFuture<Reply> propose(Command command) {
        CompletableFuture<Reply> result = new CompletableFuture<>();
        send(() -> {
            if (hasLeader) {
                Reply reply = apply(command);
                if (fault(40)) {
                    killLeader();
                } else {
                    send(() -> result.complete(reply));
                }
            }
        });
        events.after(300, () -> {
            if (!result.isDone()) {
                result.completeExceptionally(new TimeoutException());
            }
        });
        return result;
    }

    private Reply apply(Command command) {
        Transition transition = core.apply(state, command, new LogTime(SimulationContext.START + events.now()));
        state = transition.state();
        if (command instanceof Command.OfTransaction about) {
            saga(about.id()).turns.verify(command, transition.reply());
        }
        if (command instanceof Command.OfTransaction about
                && state.table().find(about.id()) instanceof Decided decided) {
            saga(about.id()).onDecided(decided);
        } else if (command instanceof Command.OfTransaction about && find(about.id()) instanceof Active active) {
            saga(about.id()).turns.verify(active);
        }
        listeners.forEach(listener -> listener.onApplied(transition.effects(), state));
        return transition.reply();
    }

    private void killLeader() {
        if (outstandingIn(state).stream().anyMatch(order -> order.step() && order.decision() == Decision.ABORT)) {
            reached.add(Goal.LEADER_KILLED_DURING_COMPENSATION);
        }
        if (state.table().unfinished().stream().anyMatch(id -> find(id) instanceof Active)) {
            reached.add(Goal.LEADER_KILLED_DURING_A_TURNS_CANCELS);
        }
        hasLeader = false;
        listeners.forEach(AppliedListener::onNotLeader);
        events.after(random.nextLong(100, 1_500), this::electLeader);
    }

    private void electLeader() {
        try {
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            SnapshotCodec.write(state, snapshot);
            CoordinatorState restored = SnapshotCodec.read(new ByteArrayInputStream(snapshot.toByteArray()));
            assertThat(restored).as("S18: the restored snapshot").isEqualTo(state);
            state = restored;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        hasLeader = true;
        listeners.forEach(listener -> listener.onLeaderReady(state));
    }

    private void post(List<Delivery> orders, Consumer<CallResult> then) {
        AtomicBoolean ended = new AtomicBoolean();
        Consumer<CallResult> once = result -> {
            if (!ended.getAndSet(true)) {
                then.accept(result);
            }
        };
        send(() -> {
            if (!isUp(orders.getFirst().participant())) {
                reached.add(Goal.SERVICE_DOWN);
                return;
            }
            List<BranchResult> results = orders.stream()
                    .map(order -> new BranchResult(
                            order.transaction().value(),
                            order.branch().value(),
                            saga(order.transaction()).execute(order.branch(), order.decision()),
                            null))
                    .toList();
            send(() -> once.accept(new CallResult.Responded(results)));
        });
        events.after(500, () -> once.accept(new CallResult.NoResponse("no answer")));
    }

    private SimulatedSaga saga(TransactionId id) {
        return Objects.requireNonNull(sagas.get(id));
    }
}
