package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.DelayedDeliveries;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Undelivered;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers decisions while this node is the leader. One thread owns the {@link DeliveryTerm}. Each call runs on its own
 * virtual thread and returns its result to the owning thread as an event. When a term ends, its plan is dropped and its
 * calls are cancelled.
 */
final class Dispatcher implements AppliedListener, AutoCloseable {

    /** The capacity of the event queue. After an overflow, the plan is reloaded from the state. */
    static final int MAX_EVENTS = 100_000;

    private static final long IDLE_MILLIS = 1_000;
    private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);

    private final Supplier<DeliveryPlan> planFactory;
    private final Gateway gateway;
    private final Proposer proposer;
    private final BooleanSupplier hasCompletionWaiters;
    private final DeliveryWatch watch;
    private final DelayedDeliveries delayed;
    private final InstantSource clock;
    private final Duration callTimeout;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>(MAX_EVENTS);
    private final Set<Thread> calls = ConcurrentHashMap.newKeySet();
    private volatile CoordinatorState latestState = CoordinatorState.empty();
    private volatile Term term = new Term(false);
    private volatile boolean missedEvents;
    private volatile boolean closed;
    private @Nullable Loop loop;

    /** Accessed only by the dispatching thread. */
    private Term plannedTerm = term;

    private @Nullable DeliveryTerm deliveries;

    /**
     * Creates a dispatcher.
     *
     * @param hasCompletionWaiters whether a request is waiting for acknowledgements to reach the log
     * @param watch notified of each watched commit that all branches have executed
     * @param callTimeout the timeout of one call, excluding the time to connect
     */
    Dispatcher(
            Supplier<DeliveryPlan> planFactory,
            Gateway gateway,
            Proposer proposer,
            BooleanSupplier hasCompletionWaiters,
            DeliveryWatch watch,
            DelayedDeliveries delayed,
            InstantSource clock,
            Duration callTimeout) {
        this.hasCompletionWaiters = hasCompletionWaiters;
        this.watch = watch;
        this.delayed = delayed;
        this.planFactory = planFactory;
        this.gateway = gateway;
        this.proposer = proposer;
        this.clock = clock;
        this.callTimeout = callTimeout;
    }

    /** A period during which this node is, or is not, the leader; compared by identity. */
    private static final class Term {
        final boolean isLeader;

        Term(boolean isLeader) {
            this.isLeader = isLeader;
        }
    }

    private sealed interface Event {
        record Applied(List<Effect> effects) implements Event {}

        record CallCompleted(Term term, DeliveryCall call, CallResult result) implements Event {}

        record Submitted(
                Term term, BranchKey branch, @Nullable Reply reply) implements Event {}

        /** The term or a due time has changed. */
        record WakeUp() implements Event {}
    }

    void start() {
        delayed.setListener(() -> offer(new Event.WakeUp()));
        loop = Loop.start(Thread.ofPlatform().name("dispatch").daemon(), this::step, this::restart);
    }

    @Override
    public void onApplied(List<Effect> effects, CoordinatorState after) {
        latestState = after;
        List<Effect> due = term.isLeader ? delayed.hold(effects, after, clock.millis()) : List.of();
        if (!due.isEmpty()) {
            offer(new Event.Applied(due));
        }
    }

    @Override
    public void onLeaderReady(CoordinatorState state) {
        latestState = state;
        term = new Term(true);
        offer(new Event.WakeUp());
    }

    @Override
    public void onNotLeader() {
        if (term.isLeader) {
            term = new Term(false);
            offer(new Event.WakeUp());
        }
    }

    private void offer(Event event) {
        if (!events.offer(event)) {
            missedEvents = true;
        }
    }

    /** Restarts delivery from the state. */
    private void restart() {
        plannedTerm = new Term(false);
        cancelDeliveries();
    }

    private void step() throws InterruptedException {
        long now = clock.millis();
        long wait = deliveries == null
                ? IDLE_MILLIS
                : Math.clamp(Math.min(deliveries.wakeAt(), delayed.dueAt()) - now, 0, IDLE_MILLIS);
        Event event = events.poll(wait, TimeUnit.MILLISECONDS);
        syncTerm();
        DeliveryTerm current = deliveries;
        if (current == null) {
            return;
        }
        for (; event != null; event = events.poll()) {
            handle(current, event, clock.millis());
        }
        current.onApplied(delayed.takeDue(clock.millis()), clock.millis());
        if (missedEvents) {
            missedEvents = false;
            current.reload(latestState, clock.millis());
        }
        DeliveryPlan.Work work = current.next(clock.millis(), latestState);
        work.reports().forEach(report -> submit(plannedTerm, report));
        work.calls().forEach(deliveryCall -> startCall(plannedTerm, deliveryCall));
    }

    private void syncTerm() {
        Term currentTerm = term;
        if (plannedTerm == currentTerm) {
            return;
        }
        plannedTerm = currentTerm;
        cancelDeliveries();
        if (currentTerm.isLeader) {
            deliveries = new DeliveryTerm(planFactory.get(), latestState, clock.millis());
            log.atInfo()
                    .addKeyValue("unfinished", latestState.table().unfinished().size())
                    .log("Delivery starts");
        }
    }

    private void cancelDeliveries() {
        delayed.clear();
        calls.forEach(Thread::interrupt);
        if (deliveries != null) {
            deliveries.abandon();
            deliveries = null;
        }
    }

    private void handle(DeliveryTerm current, Event event, long now) {
        switch (event) {
            case Event.Applied applied -> current.onApplied(applied.effects(), now);
            case Event.CallCompleted completed -> {
                if (completed.term() == plannedTerm) {
                    current.onCallCompleted(completed.call(), completed.result(), now)
                            .forEach(report -> submit(plannedTerm, report));
                    notifyWaiters(current, completed.call());
                }
            }
            case Event.Submitted submitted -> {
                if (submitted.term() == plannedTerm) {
                    current.onSubmitted(submitted.branch(), submitted.reply(), now);
                }
            }
            case Event.WakeUp wakeUp -> {}
        }
    }

    /** Releases the requests that were waiting only for this call's results, so that they need not wait for the log. */
    private void notifyWaiters(DeliveryTerm current, DeliveryCall deliveryCall) {
        CoordinatorState state = latestState;
        for (Delivery delivery : deliveryCall.deliveries()) {
            // The caller of a transaction with locks waits for the log, so that its next request finds them released.
            if (watch.isWatched(delivery.transaction())
                    && !state.locks().isHolder(delivery.transaction())
                    && state.table().find(delivery.transaction()) instanceof Committing committing
                    && current.isExecuted(committing)) {
                watch.onExecuted(committing, state.now());
            }
        }
    }

    private void submit(Term originTerm, DeliveryPlan.Report report) {
        if (report.command() instanceof Command.ReportHazard hazard) {
            log.atError()
                    .addKeyValue("transaction", hazard.id())
                    .addKeyValue("branch", hazard.branch())
                    .log(
                            "A branch is lost or cannot be cancelled, so its transaction may be incomplete (hazard). Run 'show'"
                                    + " for the transaction, repair the data, and then run 'retry' or 'resolve'");
        }
        boolean unblocksWork = report.command() instanceof Command.Acknowledge acknowledge
                && (latestState.locks().isHolder(acknowledge.id()) || blocksStep(acknowledge));
        CompletableFuture<Reply> recorded = unblocksWork || hasCompletionWaiters.getAsBoolean()
                ? proposer.submit(report.command())
                : proposer.submitWithLinger(report.command());
        var unused = recorded.whenComplete((reply, failure) -> {
            if (report.awaited() != null) {
                offer(new Event.Submitted(originTerm, report.awaited(), failure == null ? reply : null));
            }
        });
    }

    /** Whether a step or a saga's next turn waits for this acknowledgement, which then must not wait for a batch. */
    private boolean blocksStep(Command.Acknowledge acknowledge) {
        GlobalTransaction transaction = latestState.table().find(acknowledge.id());
        return transaction instanceof Active
                || (transaction instanceof Undelivered open
                        && open.isSaga()
                        && open.branches().anyMatch(branch -> open.blockerOf(branch) != null));
    }

    private void startCall(Term originTerm, DeliveryCall deliveryCall) {
        Thread thread = Thread.ofVirtual().name("deliver").unstarted(() -> {
            CallResult result = new CallResult.NotReached("this node does not lead any more");
            try {
                if (term == originTerm && !closed) {
                    result = gateway.post(deliveryCall.toParticipantCall(callTimeout));
                }
            } catch (RuntimeException | Error e) {
                result = new CallResult.NotCalled("the call failed unexpectedly: " + e);
                log.atError().setCause(e).log("A call to a participant failed unexpectedly");
            } finally {
                calls.remove(Thread.currentThread());
                enqueueResult(new Event.CallCompleted(originTerm, deliveryCall, result));
            }
        });
        calls.add(thread);
        thread.start();
    }

    /**
     * Enqueues a call's result. It must not be lost during its term, or the target's queue would wait for it forever.
     */
    private void enqueueResult(Event.CallCompleted completed) {
        boolean enqueued = false;
        while (!enqueued && term == completed.term() && !closed) {
            try {
                enqueued = events.offer(completed, IDLE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                log.atTrace().setCause(e).log("Reporting the result of an interrupted call");
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        calls.forEach(Thread::interrupt);
        Loop running = loop;
        if (running != null) {
            running.close();
        }
    }
}
